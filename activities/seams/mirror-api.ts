import type { MirrorEvent, MirrorObject } from '../../domain/mirror/mirror-object.ts';
import type { MirrorWrite } from '../../domain/mirror/decide-writes.ts';
import type { ObservedNode } from '../../domain/state/observation.ts';

export type MirrorContent = { readonly objects: readonly MirrorObject[]; readonly nodes: readonly ObservedNode[] };

/** The part of one cluster's API that holds its mirror. */
export interface MirrorApi {
  /** Changes whenever an object, a definition or the readiness of a Node has. Sends no request. */
  stamp(): string;
  /** Returns what the watches have seen. Undefined while one of them is broken. */
  read(): MirrorContent | undefined;
  /** Makes the definitions that are missing. Returns what identifies them as of now; undefined while one is being deleted. */
  define(): Promise<string | undefined>;
  /** Does nothing if the object has changed since it was read. */
  write(write: MirrorWrite): Promise<void>;
  /** Makes an Event, unless it exists. `uid` is that of the object that it is about. */
  tell(event: MirrorEvent, uid: string | undefined): Promise<void>;
  /** Removes the definitions with all objects. */
  remove(): Promise<void>;
}
