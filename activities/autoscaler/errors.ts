import { FinalError } from '../runtime/final-error.ts';

export class DecisionNotFoundError extends FinalError {
  override readonly name = 'DecisionNotFoundError';

  constructor(cluster: string, id: string) {
    super(
      `cluster ${cluster} has no stored autoscaler decision "${id}". To list the stored ones: slipway autoscaler history cluster/${cluster}`,
    );
  }
}

export class NotScaledError extends FinalError {
  override readonly name = 'NotScaledError';

  constructor(cluster: string) {
    super(`the autoscaler does not run for cluster ${cluster}: it is simulated and has no scheduler, or it is still being created`);
  }
}
