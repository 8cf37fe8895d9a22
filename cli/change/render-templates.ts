import { helmRenderer } from '../../client/change/render-with-helm.ts';
import { runSetup } from '../local/run-setup.ts';

/** Renders the templates of ClusterClasses. If helm must be installed first, set-up prints its progress to stderr. */
export const renderWithHelm = helmRenderer((flags) => runSetup(flags, 'stderr'));
