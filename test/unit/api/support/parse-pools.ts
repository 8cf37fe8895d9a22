import { parseHostPools } from '../../../../api/read/parse-host-pools.ts';
import { readDocuments } from '../../../../api/read/yaml-documents.ts';

export const parsePools = (text: string, options?: Parameters<typeof parseHostPools>[1]) =>
  parseHostPools(readDocuments(text, options?.source), options);
