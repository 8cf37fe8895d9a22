import type { Host } from '../../domain/hosts/host.ts';
import type { ListProblem } from '../../domain/hosts/import/listed-host.ts';
import type { HostRefusal } from '../../domain/hosts/match-host.ts';
import type { AskPassphrase } from './unlock-key.ts';

export type PlacedProblem = Omit<ListProblem, 'line'> & { readonly place: string };

/** How the client involves its caller while it adds hosts to the inventory. `place` says where the user listed a host. */
export type HostDialog = {
  /** Undefined if there is no user to ask. */
  readonly askPassphrase: AskPassphrase | undefined;
  /** Receives the problems that keep a manifest's hosts from being sent. */
  readonly invalid: (problems: readonly PlacedProblem[]) => void;
  readonly added: (answer: { readonly host: Host; readonly updated: boolean }) => void;
  readonly refused: (refusal: HostRefusal, place: string) => void;
};
