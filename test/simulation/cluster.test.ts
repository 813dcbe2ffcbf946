import { spawnSync } from 'node:child_process'
import { fileURLToPath } from 'node:url'
import { expect, it } from 'vitest'
import { bulk } from '../helpers/project/bulk.ts'
import { fileRules } from '../helpers/simulation/file-rules.ts'
import { runScenario } from './scenario.ts'
import { report } from './shorten.ts'
import { workloadProperties, workloads } from './workloads.ts'

/**
 * Each seed has three brokers and their clients, with crashes, power losses, stops, pauses, partitions, cut and slow links and
 * clock jumps. At the end all faults are repaired. Seeds alternate between the workloads:
 *
 * - journal: idempotent producers with acks=all, and consumers. Nothing acknowledged is lost or duplicated (PROD-09, IDEM-03),
 *   what a consumer saw never changes, offsets have no gaps, the high watermark of a running broker never goes back (REPL-06),
 *   each epoch of a partition (LEAD-01) and of the quorum has one leader, and at the end all replicas and metadata logs hold the
 *   same bytes;
 * - churn: the same while topics are created and deleted, partitions added, and replicas and leaders moved (LEAD-09). A created
 *   topic stays, and the journal gets all its replicas back;
 * - cleanup: the churn while segments roll, expire and are compacted;
 * - ledger: transactions over several partitions, a reader of committed data, and groups that commit offsets. The records of a
 *   transaction are read all or not at all, as its producer was told (TXN-30), none twice; no transaction stays open, and no
 *   committed offset is lost (OFF-01). In every other run the cluster starts with transaction.version 1, and its producers are
 *   older than KIP-890;
 * - groups: groups of both protocols read the journal while members join, leave and crash. A group receives everything that was
 *   acknowledged, without gaps.
 *
 * They also alternate between the file rules of Windows, Linux and macOS (DISK-39). More seeds with `npm run sim -- --seeds N --from S`.
 */
it.each([
  // locked-files.test.ts runs the workload cleanup with the file rules of Windows.
  ['ledger', 'linux', 2],
  ['groups', 'macos', 3],
] as const)('a cluster keeps what it acknowledged, with the workload %s on %s', async (name, system, seed) => {
  const options = { workload: workloads[name], properties: workloadProperties[name], fileRules: fileRules[system] }
  const outcome = await runScenario(seed, { ...options, faultsMs: 3_000 })
  if (outcome.violations.length > 0) expect.fail(report(outcome, `${name} --${system} --faults-seconds 3`))
  expect(outcome.acknowledged).toBeGreaterThan(0)
})

// The script first bundles the simulator, which takes too long for every commit.
it.each(bulk([], [4]))('`npm run sim` passes %i longer seeds', seedCount => {
  const script = fileURLToPath(new URL('run.mjs', import.meta.url))
  const args = [script, '--each', '--faults-seconds', '8', '--seeds', String(seedCount)]
  const { status, stdout, stderr } = spawnSync(process.execPath, args, { encoding: 'utf8' })
  const lines = stdout.split('\n').filter(line => line.startsWith('{'))
  const results = lines.map(line => JSON.parse(line) as { acknowledged: number; report?: string })
  for (const result of results) if (result.report !== undefined) expect.fail(result.report)
  expect(status, stderr).toBe(0)
  expect(results.filter(({ acknowledged }) => acknowledged > 0)).toHaveLength(seedCount)
})
