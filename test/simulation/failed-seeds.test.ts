import { describe, expect, it } from 'vitest'
import { runScenario } from './scenario.ts'
import { report } from './shorten.ts'
import { workloads, type WorkloadName } from './workloads.ts'

interface FailedSeed {
  readonly seed: number
  readonly workload: WorkloadName
  readonly found: string
  /** As in the failing run; by default the usual duration. */
  readonly faultsMs?: number
}

/** Each of these seeds has found a bug. */
const failedSeeds: readonly FailedSeed[] = [
  {
    seed: 1_001_009,
    workload: 'churn',
    found:
      'a replica that was removed and created again leads with the old high watermark (REPL-08): the history confused the two',
  },
  {
    seed: 4_700_662,
    workload: 'ledger',
    faultsMs: 10_000,
    found:
      'a broker became leader while the coordinator was verifying other partitions of a request, and wrote a batch that was not verified (TXN-20)',
  },
  {
    seed: 4_201_994,
    workload: 'ledger',
    faultsMs: 10_000,
    found:
      'a delayed retry of the end of one transaction committed the next one of a producer whose epoch stayed the same (TXN-23)',
  },
  {
    seed: 4_001_673,
    workload: 'churn',
    faultsMs: 10_000,
    found: 'the end of a move elected an eligible replica that had lost its disk cache, instead of one in sync (LEAD-05)',
  },
  {
    seed: 3_010_667,
    workload: 'groups',
    faultsMs: 10_000,
    found: 'a member that missed the response with its assignment reported only changes, and never received it again (CG-08)',
  },
  {
    seed: 3_011_637,
    workload: 'churn',
    faultsMs: 10_000,
    found: 'a slow controller carried out a move after everything was restored: the admin had given it up, and checked only once',
  },
  {
    seed: 42,
    workload: 'churn',
    faultsMs: 30_000,
    found: 'a broker without a controller closed the connection of an admin (META-02), which was taken for a damaged request',
  },
]

describe('seeds that once failed', () => {
  it.each(failedSeeds)('$workload $seed: $found', { timeout: 600_000 }, async ({ seed, workload, faultsMs }) => {
    const times = faultsMs === undefined ? {} : { faultsMs }
    const outcome = await runScenario(seed, { workload: workloads[workload], ...times })
    if (outcome.violations.length > 0) expect.fail(report(outcome, workload))
    expect(outcome.acknowledged).toBeGreaterThan(0)
  })
})
