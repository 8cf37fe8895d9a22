import type { Path } from '../read/manifest-document.ts';
import type { Wrong } from './wrong.ts';

export type Warning = { readonly path: Path; readonly wrong: Wrong };

export const notUsed = (message: string, expected = 'leave it out'): Wrong => ({ reason: 'Not used', message, expected });
