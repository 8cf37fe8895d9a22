import { recordWebhooksAside } from '../recovery/webhooks/put-back.ts';
import { defineStep, noInput } from './define-step.ts';

export const putWebhooksBackStep = defineStep({
  id: 'webhooks',
  workflow: 'putWebhooksBack',
  shown: { mark: '~', plan: 'put the admission webhooks back', progress: 'admission webhooks', history: 'put webhooks back' },
  onMachine: 'nothing',
  disturbs: 'nothing',
  destroys: 'nothing',
  skippable: [],
  inPlan: 'unlisted',
  takes: { minutes: 2 },
  sees: 'control planes',
  input: noInput,
  record: { done: (state) => recordWebhooksAside(state, false) },
  isObsolete: () => false,
});
