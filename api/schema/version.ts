import { checkVersion } from '../validation/versions.ts';
import { text } from './fields.ts';

/** Schema of a Kubernetes version, for example "v1.34.4". */
export const versionField = text(checkVersion).meta({
  pattern: '^v\\d+\\.\\d+\\.\\d+',
  description:
    'Kubernetes version: "v" and a full semantic version. Workers must not be newer than the control plane, nor more than three minor versions older.',
});
