import type { Change } from '../../../src-main/contract/calls/changes.ts'
import type { ChangePlan, ChangeResult } from '../../../src-main/contract/views/changes.ts'

interface Workbench {
  readonly call: (name: 'changes.plan' | 'changes.apply', input: never) => Promise<unknown>
  /** Default: the local cluster. */
  readonly connection?: string
}

const reviewsMax = 3

/**
 * Plans and applies a change as the UI does, and throws unless it was read back as planned. A plan that has become stale is confirmed
 * again, because a broker may have been behind when it was made.
 */
export async function applyChange({ call, connection = 'local' }: Workbench, change: Change): Promise<ChangePlan> {
  let plan = (await call('changes.plan', { connection, change } as never)) as ChangePlan
  for (let review = 0; review < reviewsMax; review++) {
    const result = (await call('changes.apply', { connection, change, fingerprint: plan.fingerprint } as never)) as ChangeResult
    if (result.outcome === 'applied') return result.plan
    if (result.outcome !== 'stale') throw new Error(`${change.kind} was not applied: ${JSON.stringify(result)}`)
    plan = result.plan
  }
  throw new Error(`the plan of ${change.kind} keeps changing`)
}
