import { spawn } from 'node:child_process'
import { mkdtempSync, rmSync, writeFileSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { fileURLToPath } from 'node:url'
import type { Report, SuiteReport } from '../../../src-main/chaos/scenarios/report.ts'
import { shippedScenarios } from '../../../src-main/chaos/scenarios/shipped.ts'

// The mutation matrix: applications with one well-known bug each, and the built-in scenario that must find it.

type Design = 'at-least-once' | 'worker-pool' | 'exactly-once'
export type Library = 'librdkafka' | 'kafkajs'

export interface Mutant {
  readonly bug: string
  readonly design: Design
  readonly scenario: string
  /** A part of the scenario's `catches`. */
  readonly named: string
  /** Set if the bug shows in this scenario with only one library. */
  readonly library?: Library
}

const mutant = (bug: string, design: Design, scenario: string, named: string, library?: Library): Mutant => ({
  bug,
  design,
  scenario,
  named,
  ...(library && { library }),
})

export const mutants: readonly Mutant[] = [
  mutant('commit-before-processing', 'at-least-once', 'crash-after-commit', 'committing before processing'),
  mutant('auto-commit-with-pool', 'worker-pool', 'stalled-output', 'auto-commit with a worker pool'),
  mutant('overtaking-commit', 'worker-pool', 'stalled-output', 'overtakes unfinished work'),
  mutant('no-flush', 'at-least-once', 'stalled-output', 'no flush before the commit'),
  mutant('ignored-delivery-errors', 'at-least-once', 'delivery-error', 'ignoring delivery errors'),
  mutant('acks-1', 'at-least-once', 'network-split', 'acks=1'),
  mutant('no-idempotence', 'at-least-once', 'lost-response', 'retries without idempotence'),
  mutant('offsets-before-transaction', 'exactly-once', 'leader-dies-in-commit', 'offsets before the transaction'),
  mutant('offsets-after-transaction', 'exactly-once', 'crash-in-transaction', 'offsets outside the transaction'),
  mutant('random-transactional-id', 'exactly-once', 'crash-in-transaction', 'random transactional.id', 'librdkafka'),
  mutant('random-transactional-id', 'exactly-once', 'zombie', 'random transactional.id', 'kafkajs'),
  mutant('read-uncommitted', 'exactly-once', 'aborted-input', 'read_uncommitted'),
  mutant('no-commit-on-revoke', 'at-least-once', 'rebalance', 'no commit when partitions are revoked'),
  mutant('poison-not-skipped', 'at-least-once', 'poison-record', 'never skipped'),
  mutant('pool-ignores-keys', 'worker-pool', 'key-order', 'ignores keys'),
  mutant('no-retries', 'at-least-once', 'slow-follower', 'gives up on a retriable error'),
]

/** Returns the scenarios that a correct application must pass. Without transactions, those are all that do not need them. */
export const listScenarios = (design: Design): string[] =>
  [...shippedScenarios]
    .filter(([, text]) => design === 'exactly-once' || !text.includes('uses transactions'))
    .map(([name]) => name)

export interface Trial {
  readonly name: string
  readonly scenario: string
  readonly command: readonly string[]
  /** Further options of `brokerbench scenario`. */
  readonly options?: readonly string[]
  readonly expected: Report['outcome']
}

export const pathOf = (name: string): string => fileURLToPath(new URL(name, import.meta.url))

/** `program` is the command of the application, without its design and bug. */
export function listTrials(library: Library, program: readonly string[]): Trial[] {
  const buggy = mutants
    .filter(it => (it.library ?? library) === library)
    .map(
      ({ bug, design, scenario }): Trial => ({
        name: `${library} ${bug}`,
        scenario,
        command: [...program, design, bug],
        expected: 'missed',
      }),
    )
  // A pool is tried where it has mutants, to show that they fail because of their bug.
  const poolScenarios = new Set(mutants.filter(it => it.design === 'worker-pool').map(it => it.scenario))
  const pools = listCorrectTrials(library, program, 'worker-pool').filter(it => poolScenarios.has(it.scenario))
  return [
    ...buggy,
    ...listCorrectTrials(library, program, 'at-least-once'),
    ...pools,
    ...listCorrectTrials(library, program, 'exactly-once'),
  ]
}

export const listCorrectTrials = (library: string, program: readonly string[], design: Design, ...variant: string[]): Trial[] =>
  listScenarios(design).map(scenario => ({
    name: [library, design, ...variant].join(' '),
    scenario,
    command: [...program, design, ...variant],
    expected: 'met',
  }))

/** The applications in kinds.py, each with its bugs and the scenarios that must find them. */
const kinds = {
  filter: { 'starts-at-latest': 'crash-before-first-commit', 'poison-drops-batch': 'poison-record' },
  router: { 'no-flush': 'stalled-output', 'ignored-delivery-errors': 'delivery-error' },
  aggregator: { 'state-in-memory': 'graceful-stop', 'commit-before-processing': 'crash-after-commit' },
  sink: { 'shutdown-abandons-batch': 'graceful-stop', 'commit-before-processing': 'crash-after-commit' },
  producer: { 'acks-1': 'network-split', 'ignored-delivery-errors': 'delivery-error' },
}

export function listKindTrials(python: string): Trial[] {
  const select = `import sqlite3; [print(id) for id, in sqlite3.connect('shop.db').execute('select id from orders')]`
  const reset = ['--reset', 'rm -f shop.*']
  const optionsByKind: Record<string, readonly string[]> = {
    aggregator: ['--records', 'orders.jsonl'],
    sink: [...reset, '--result', `"${python}" -S -c "${select}"`],
    producer: reset,
  }
  return Object.entries(kinds).flatMap(([kind, bugs]): Trial[] => {
    const command = [python, pathOf('kinds.py'), kind]
    const options = ['--guarantee', 'at-least-once', ...(optionsByKind[kind] ?? [])]
    const buggy = Object.entries(bugs).map(
      ([bug, scenario]): Trial => ({ name: `${kind} ${bug}`, scenario, command: [...command, bug], options, expected: 'missed' }),
    )
    return [...buggy, { name: kind, scenario: 'all', command, options, expected: 'met' }]
  })
}

const orderLines = Array.from({ length: 800 }, (_, id) =>
  JSON.stringify({ key: `customer-${id % 10}`, value: { id, amount: 1 + (id % 7) } }),
)

/** Runs the built CLI in a directory of its own. `details` says why the outcome is what it is. */
export async function runTrial({ scenario, command, options = [] }: Trial, signal: AbortSignal) {
  const cwd = mkdtempSync(join(tmpdir(), 'matrix-'))
  writeFileSync(join(cwd, 'orders.jsonl'), orderLines.join('\n'))
  const args = [pathOf('../../../out/main/scenario.js'), scenario, '--json', ...options, '--', ...command]
  const child = spawn(process.execPath, args, { signal, cwd })
  let stdout = ''
  let stderr = ''
  child.stdout.on('data', chunk => (stdout += String(chunk)))
  child.stderr.on('data', chunk => (stderr = (stderr + String(chunk)).slice(-1_500)))
  await new Promise((resolve, reject) => child.once('close', resolve).once('error', reject)).finally(() =>
    rmSync(cwd, { recursive: true, force: true }),
  )
  if (stdout === '') return { outcome: 'no report', details: stderr, reports: [] }
  const report = JSON.parse(stdout) as Report | SuiteReport
  const reports = 'scenarios' in report ? report.scenarios : [report]
  const lines = reports.flatMap(({ name, expectations }) =>
    expectations.filter(it => it.state !== 'met').map(it => `${name}: ${it.state}: ${it.title}: ${it.evidence}`),
  )
  return { outcome: report.outcome ?? 'unfinished', details: [...lines, stderr].join('\n'), reports }
}
