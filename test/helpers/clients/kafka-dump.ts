import { spawnSync } from 'node:child_process'
import { readdirSync, readFileSync } from 'node:fs'
import { join, relative } from 'node:path'
import { gunzipSync } from 'node:zlib'
import { recordingFolder, type RecordedBy } from '../data/recorded-directories.ts'
import { projectFolder } from '../app/serve-process.ts'

const tool = join(projectFolder, 'test', 'peers', 'kafka', 'tool')
const outputBytesMax = 1 << 28

/** The lines that Kafka's dump tool prints for each file, by the path of the file in its directory. */
export type DumpedFiles = ReadonlyMap<string, readonly string[]>

/** How the tool decodes a topic. Keys and values of other topics are printed as text. */
const optionsByTopic: readonly (readonly [topic: string, option: string])[] = [
  ['__cluster_metadata', '--cluster-metadata-decoder'],
  ['__transaction_state', '--transaction-log-decoder'],
  ['__consumer_offsets', '--deep-iteration'],
  ['', '--print-data-log'],
]

/** Lets Apache Kafka's dump tool print every file of the partitions below a folder. Needs a JVM. */
export function dumpWithKafka(folder: string): string {
  const files = readdirSync(folder, { recursive: true, withFileTypes: true })
    .filter(entry => entry.isFile() && /^\d{20}\.(log|index|timeindex|txnindex|snapshot)$/.test(entry.name))
    .map(entry => relative(folder, join(entry.parentPath, entry.name)))
    .sort()
  const optionOf = (file: string) => optionsByTopic.find(([topic]) => file.includes(topic))?.[1]
  const outputs = optionsByTopic.map(([, option]) => {
    const chosen = files.filter(file => optionOf(file) === option)
    return runTool(folder, option, chosen)
  })
  return outputs.join('')
}

function runTool(folder: string, option: string, files: readonly string[]): string {
  if (files.length === 0) return ''
  const { status, stdout, stderr } = spawnSync(tool, ['dump-log', option, '--files', files.join(',')], {
    cwd: folder,
    encoding: 'utf8',
    maxBuffer: outputBytesMax,
  })
  if (status !== 0) throw new Error(`Kafka's dump tool failed: ${stderr}`)
  return stdout
}

/** What the tool printed for a recorded directory; `node test/recording/run.mjs dumps` records it again. */
export const recordedDump = (by: RecordedBy): string =>
  gunzipSync(readFileSync(join(recordingFolder, `${by}.dump.gz`))).toString('utf8')

/** Of an index that only has reserved room, the tool prints the first zeros as if they were an entry. */
const noEntry = /^Log starting offset: |^\S+ is empty\.$|^offset: \d+ position: 0$|^timestamp: 0 offset: \d+$/

export function dumpedFiles(text: string): DumpedFiles {
  const files = new Map<string, string[]>()
  let lines: string[] = []
  for (const line of text.split('\n')) {
    const path = /^Dumping (.+)$/.exec(line)?.[1]
    if (path !== undefined) files.set(path, (lines = []))
    else if (line !== '' && !noEntry.test(line)) lines.push(line)
  }
  return files
}

/** The named values of a line, such as `offset: 3 position: 90`. */
export const valuesIn = (line: string): Readonly<Record<string, string>> =>
  Object.fromEntries([...line.matchAll(/(\w+): (\S+)/g)].map(([, name, value]) => [name, value]))
