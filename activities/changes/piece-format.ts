import { promisify } from 'node:util';
import { constants, zstdCompress, zstdDecompress } from 'node:zlib';
import protobuf from 'protobufjs';
import { addresseeOf, SealedBoxError, sealInParts, unseal } from '../../api/secrets/sealed-box.ts';
import { type Change, type Piece, pieceKey } from '../../domain/backup/changes/piece.ts';
import type { BackupKey } from '../backup/backup-key.ts';

/** What Slipway knew of the cluster from `at` on, as `encodeState` writes it. */
export type StateEntry = { readonly at: number; readonly json: Uint8Array };

export type PieceContent = { readonly changes: readonly Change[]; readonly state?: StateEntry };

/** The first byte of a piece. It grows when an older Slipway would misread the rest. */
const FORMAT = 1;

/** Doubles hold revisions and times exactly, and are read as numbers. */
const schema = protobuf
  .parse(
    `syntax = "proto2";
    message Content { repeated Change changes = 1; optional State state = 2; }
    message Change { required double revision = 1; required double at = 2; optional double earliest = 3; required string key = 4; optional bytes value = 5; }
    message State { required double at = 1; required bytes json = 2; }`,
  )
  .root.lookupType('Content');

/** The message completes "the changes from … to …". */
export class UnusablePieceError extends Error {
  override readonly name = 'UnusablePieceError';
  /** False if another key or a later Slipway could read it. */
  readonly isDamaged: boolean;

  constructor(message: string, isDamaged: boolean) {
    super(message);
    this.isDamaged = isDamaged;
  }
}

/** Sealing uses a small window and few copies, because V8 answers ten megabytes of garbage with a full collection. */
const frugal = { params: { [constants.ZSTD_c_windowLog]: 18 } };

/** Returns the parts of a piece's object. Its name is authenticated too, so that it cannot stand in for another. */
export async function sealPiece(
  piece: Piece,
  content: PieceContent,
  { publicKey }: Pick<BackupKey, 'publicKey'>,
): Promise<readonly Buffer[]> {
  const bytes = content.changes.reduce((sum, { key, value }) => sum + key.length + (value?.length ?? 0) + 48, 0);
  const writer = Object.assign(protobuf.Writer.create(), { buf: Buffer.allocUnsafe(bytes) });
  const packed = await promisify(zstdCompress)(schema.encode(content, writer).finish(true), frugal);
  return [Buffer.of(FORMAT), ...sealInParts(publicKey, packed, pieceKey(piece))];
}

/** @throws UnusablePieceError */
export async function openPiece(piece: Piece, object: Buffer, keys: readonly BackupKey[]): Promise<PieceContent> {
  if (object[0] !== FORMAT) throw new UnusablePieceError('are damaged, or in the format of a later Slipway', false);
  const box = object.subarray(1);
  const keyId = addresseeOf(box);
  const key = keys.find((each) => each.keyId === keyId);
  if (key === undefined && keyId !== undefined) throw new UnusablePieceError(`need backup key ${keyId}`, false);
  try {
    const packed = unseal(key?.privateKey ?? '', box, pieceKey(piece));
    const { changes = [], state } = schema.toObject(schema.decode(await promisify(zstdDecompress)(packed)));
    return { changes, ...(state && { state }) };
  } catch (error) {
    throw error instanceof SealedBoxError ? new UnusablePieceError('are damaged', true) : error;
  }
}
