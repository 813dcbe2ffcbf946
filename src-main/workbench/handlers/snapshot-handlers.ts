import type { Handlers } from '../../base/calls/handlers.ts'
import { refused } from '../../base/failures.ts'

export type SnapshotHandlers = Pick<Handlers, Extract<keyof Handlers, `snapshots.${string}`>>

export function snapshotHandlers(): SnapshotHandlers {
  const notYet = () => Promise.reject(refused('This cluster cannot have snapshots.'))
  return {
    'snapshots.list': async () => [],
    async *'snapshots.watch'() {
      yield []
    },
    'snapshots.save': notYet,
    'snapshots.restore': notYet,
    'snapshots.rename': notYet,
    'snapshots.remove': notYet,
  }
}
