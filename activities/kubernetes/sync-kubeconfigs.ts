export { syncAccess as syncKubeconfigs, type KubeconfigSyncDeps } from './sync-access.ts';
