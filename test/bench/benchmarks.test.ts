// Runs every benchmark at a tiny scale, and checks that it prints the manual's rows and its unpublished ones. Speed is never asserted.
import { spawn } from 'node:child_process'
import { once } from 'node:events'
import { readFileSync } from 'node:fs'
import { join } from 'node:path'
import { expect, it, onTestFinished } from 'vitest'
import { benchmarks } from './benchmark-list.mjs'
import { unpublishedRows } from './unpublished-rows.mjs'

/** Cells by their row's label and their column. A cell without a figure is `NaN`. */
type Rows = ReadonlyMap<string, ReadonlyMap<string, number>>

interface SpecialCase {
  readonly args?: readonly string[]
  /** Unpublished rows that a tiny run does not produce. */
  readonly fullSizeRows?: readonly string[]
  /** Lower bounds for figures that do not depend on speed. */
  readonly minimums?: Readonly<Record<string, number>>
}

const specialCases: Readonly<Record<string, SpecialCase>> = {
  // `--scale` does not shorten the stay on the Overview.
  scale: { args: ['--minutes', '0.1'] },
  // A short scan adds no workers.
  scan: {
    fullSizeRows: [
      'the query, memory of each added worker, MB',
      'the query on ten times the records, memory of each added worker, MB',
    ],
  },
  // A benchmark that misreads the rebuilt points still has figures, but counts the points as wrong.
  'past-lag': { minimums: { 'rebuilt points': 1, '… within one second of traffic, %': 50 } },
}

const manual = readFileSync(join(import.meta.dirname, '../../docs/reference/performance.md'), 'utf8')

it.for(Object.entries(benchmarks))('%s produces its rows', async ([name, { options, publishedParts, skipReason }], context) => {
  if (skipReason !== undefined) context.skip(`${skipReason}; run it with \`npm run bench -- ${name}\``)
  const { args = [], fullSizeRows = [], minimums = {} } = specialCases[name] ?? {}
  const documented = readDocumentedRows(name)
  const unpublished = unpublishedRows[name] ?? []
  expect(documented.size > 0, 'has rows in the manual').toBe(publishedParts !== undefined)

  // With the same sides as `--write`.
  const sides = options?.includes('vs-kafka') ? ['--vs-kafka'] : []
  const measured = parseTable(await runBenchmark([name, '--scale', '0.01', ...sides, ...args]))

  const labels = [...documented.keys()]
  expect([...measured.keys()].filter(label => !unpublished.includes(label))).toEqual(labels)
  const missingRows = unpublished.filter(label => !measured.has(label) && !fullSizeRows.includes(label))
  expect(missingRows, 'unpublished rows that were not printed').toEqual([])
  const missingCells = labels.flatMap(label =>
    [...(documented.get(label) ?? [])]
      .filter(([column, figure]) => Number.isFinite(figure) && !Number.isFinite(measured.get(label)?.get(column)))
      .map(([column]) => `${label}: ${column}`),
  )
  expect(missingCells, 'cells without a figure').toEqual([])
  for (const [label, minimum] of Object.entries(minimums))
    for (const [column, figure] of measured.get(label) ?? expect.unreachable(`There is no row "${label}"`))
      expect(figure, `${label}: ${column}`).toBeGreaterThanOrEqual(minimum)
})

/** Returns what the benchmark printed. */
async function runBenchmark(args: readonly string[]): Promise<string> {
  // Vitest's NODE_ENV would change how the benchmarks build their tools and packages.
  const env = { ...process.env, NODE_ENV: undefined }
  const child = spawn(process.execPath, [join(import.meta.dirname, 'run.mjs'), ...args], {
    env,
    stdio: ['ignore', 'pipe', 'pipe'],
  })
  const exited = once(child, 'exit')
  // After a timeout, the benchmark stops its clusters before the next one starts.
  onTestFinished(async () => {
    child.kill()
    await exited
  })
  let stdout = ''
  let stderr = ''
  child.stdout.setEncoding('utf8').on('data', (text: string) => (stdout += text))
  child.stderr.setEncoding('utf8').on('data', (text: string) => (stderr += text))
  await once(child, 'close')
  expect(child.exitCode, `${stderr}\n${stdout}\nExit status of npm run bench -- ${args.join(' ')}`).toBe(0)
  return stdout
}

function readDocumentedRows(name: string): Rows {
  return parseTable(new RegExp(`^<!-- ${name} -->$([^]*?)^<!-- /${name} -->$`, 'm').exec(manual)?.[1] ?? '')
}

function parseTable(text: string): Rows {
  const splitCells = (line: string) =>
    line
      .split(/(?<!\\)\|/)
      .slice(1, -1)
      .map(cell => cell.trim())
  const parseFigure = (cell = '') => (/^-?\d[\d,]*(\.\d+)?$/.test(cell) ? Number(cell.replaceAll(',', '')) : Number.NaN)
  const [[, ...columns] = [], , ...rows] = (text.match(/^\|.*\|$/gm) ?? []).map(splitCells)
  return new Map(
    rows.map(([label = '', ...cells]) => [label, new Map(columns.map((column, index) => [column, parseFigure(cells[index])]))]),
  )
}
