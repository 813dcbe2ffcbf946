import { z } from 'zod'
import { snapshotNameMax } from '../limits.ts'
import type { ListedSnapshot, RestoredSnapshot, SnapshotView } from '../views/snapshots.ts'
import { call, noInput, stream } from './common.ts'

const name = z.string().trim().min(1).max(snapshotNameMax)
const onSnapshot = z.object({ name })

/** Saved states of the local cluster. */
export const snapshotsCalls = {
  /** Newest first; empty without a local cluster. */
  'snapshots.list': call<readonly ListedSnapshot[]>()(noInput),
  /** The list after each change to it, and every few seconds for what has changed since. */
  'snapshots.watch': stream<readonly ListedSnapshot[]>()(noInput),
  /** Clients go on meanwhile. Throws BAD_INPUT if the name is taken, unless `replaces` is set. */
  'snapshots.save': call<SnapshotView>()(onSnapshot.extend({ replaces: z.boolean().default(false) })),
  /** Saves what it replaces, and returns when all brokers accept requests again. It cannot be cancelled. */
  'snapshots.restore': call<RestoredSnapshot>()(onSnapshot),
  'snapshots.rename': call<SnapshotView>()(onSnapshot.extend({ to: name })),
  'snapshots.remove': call<null>()(onSnapshot),
} as const
