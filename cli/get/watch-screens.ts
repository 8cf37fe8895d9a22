import { createLogUpdate } from 'log-update';
import { writeValue } from '../output.ts';
import { isLiveTerminal, writeData, writeStory } from '../terminal.ts';
import { nameOfView, type View, type ViewQuestion } from './find-views.ts';
import { listingLines, nothingFound, type ViewFormat } from './list-views.ts';

/** The display of `get --watch`: a list of objects that is updated continuously. */
export type WatchScreen = {
  /** Displays the listed objects, with ages computed at `now` (epoch milliseconds). */
  show(views: readonly View[], now: number): Promise<void>;
  /** Stops updating the list and leaves the last output on the screen. */
  end(): void;
};

type Asked = Pick<ViewQuestion, 'kind' | 'cluster'> & { readonly format: ViewFormat };

/**
 * Returns the display for `get --watch`. On a terminal it redraws a table in place. In a pipe, and for JSON and YAML, it prints one line or
 * document per change.
 */
export function createWatchScreen(asked: Asked): WatchScreen {
  const { output } = asked.format;
  const isTable = output === 'table' || output === 'wide';
  return isTable && isLiveTerminal(process.stdout) ? createLiveScreen(asked) : createAppendingScreen(asked);
}

function createLiveScreen({ format, ...asked }: Asked): WatchScreen {
  const update = createLogUpdate(process.stdout);
  return {
    show: async (views, now) => {
      const lines = views.length === 0 ? [nothingFound(asked)] : listingLines(views, { wide: format.output === 'wide', now });
      update((format.headers || views.length === 0 ? lines : lines.slice(1)).join('\n'));
    },
    end: () => update.done(),
  };
}

function createAppendingScreen({ format, ...asked }: Asked): WatchScreen {
  let last: readonly View[] | undefined;
  let needsHeader = format.headers;
  return {
    show: async (views, now) => {
      if (views.length === 0 && last === undefined) writeStory(nothingFound(asked));
      const changed = describeViewChanges(last ?? [], views);
      last = views;
      for (const text of await printed(changed, views, now)) writeData(text);
    },
    end: () => undefined,
  };

  async function printed(changed: readonly View[], views: readonly View[], now: number): Promise<readonly string[]> {
    if (changed.length === 0) return [];
    const { output } = format;
    if (output === 'name') return changed.map((view) => `${asked.kind}/${nameOfView(view)}`);
    if (output === 'json' || output === 'yaml') {
      for (const view of changed) {
        if (output === 'yaml') writeData('---');
        await writeValue(view, output);
      }
      return [];
    }
    // `get --watch` prints only changed objects but formats all of them, so that columns have the same width in all lines.
    const unchanged = views.filter((view) => !changed.includes(view));
    const [header = '', ...lines] = listingLines([...changed, ...unchanged], { wide: output === 'wide', now });
    const head = needsHeader ? [header] : [];
    needsHeader = false;
    return [...head, ...lines.slice(0, changed.length)];
  }
}

/**
 * Returns the objects that were added, changed or removed between two polls of `get --watch`. Removed objects come last, with the phase
 * "Deleted".
 */
export function describeViewChanges(before: readonly View[], after: readonly View[]): readonly View[] {
  const [known, present] = [byIdentity(before), byIdentity(after)];
  const changed = after.filter((view) => JSON.stringify(known.get(identityOf(view))) !== JSON.stringify(view));
  const gone = before.filter((view) => !present.has(identityOf(view)));
  return [...changed, ...gone.map((view): View => ({ ...view, phase: 'Deleted' }))];
}

function byIdentity(views: readonly View[]): ReadonlyMap<string, View> {
  return new Map(views.map((view) => [identityOf(view), view]));
}

/** Returns a key that identifies an object. It contains the UID, because a new cluster can have the name of a deleted one. */
function identityOf(view: View): string {
  return view.kind === 'Operation' ? `${view.cluster}/${view.id}` : `${nameOfView(view)}/${'uid' in view ? view.uid : view.clusterUid}`;
}
