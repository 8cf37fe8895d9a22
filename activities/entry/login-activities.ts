import type { OidcLogin } from '../../api/oidc-login.ts';
import type { MachineTask } from '../seams/cluster-scope.ts';
import { cancellationSignal, reportProgress } from '../runtime/progress.ts';
import type { Services } from '../services/services.ts';
import { sshTarget } from '../ssh/ssh-target.ts';
import { onHostQueue } from '../runtime/placement.ts';

export function createLoginActivities({ bootstrapper }: Pick<Services, 'bootstrapper'>) {
  return onHostQueue({
    /**
     * Gives a Machine's API server the manifest's ClusterLogin, or takes it away. `left` says why that is not possible for this Machine.
     * @throws LoginRefusedError
     */
    async configureLogin(task: MachineTask & { readonly oidc?: OidcLogin; readonly apiServerPort: number }): Promise<{ left: string[] }> {
      const { machine, oidc, apiServerPort } = task;
      reportProgress({ phase: 'login', waitingFor: `the API server of ${machine.name} to load its AuthenticationConfiguration` });
      const setup = { oidc, version: machine.version, server: `https://${machine.address}:${apiServerPort}` };
      const left = await bootstrapper.configureLogin(sshTarget(task), setup, cancellationSignal());
      return { left: left === undefined ? [] : [left] };
    },
  });
}
