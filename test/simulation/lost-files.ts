import { parsePartitionDirectoryName } from '../../broker-core/kafka/model/file-names.ts'
import type { TopicPartition } from '../../broker-core/kafka/model/ids.ts'
import type { SimulatedDisk } from '../helpers/simulation/sim-disk.ts'
import { seededRandom, type SeededRandom } from '../helpers/simulation/sim-random.ts'

const deletions = ['broker', 'partition', 'metadata-log', 'newest-segment', 'any-segment', 'index', 'checkpoint'] as const
export const damages = [...deletions, 'emptied', 'zero-filled', 'zeroed-page'] as const

/** What disappears from a broker's log directory while the broker is down, or what happens to one of its files. */
export type Damage = (typeof damages)[number]

const pageBytes = 4096

/**
 * `choice` seeds the choice of partition and file, so that a shortened plan makes the same one. Returns the partition if one of its
 * files was overwritten, which the broker may not notice until it is read.
 */
export function loseFiles(disk: SimulatedDisk, root: string, damage: Damage, choice: number): TopicPartition | undefined {
  const random = seededRandom(choice)
  const deletion = deletions.find(it => it === damage)
  if (deletion !== undefined) {
    for (const path of chooseFiles(disk.paths(), root, deletion, random)) disk.lose(path)
    return undefined
  }
  const names = random.chance(0.5) ? /\.log$/ : /(index|snapshot|checkpoint|journal|quorum-state|\.metadata|\.properties)$/
  const files = disk.paths().filter(path => names.test(path) && !path.includes('-stray/'))
  if (files.length === 0) return undefined
  const path = random.pick(files)
  const bytes = disk.bytesOf(path).slice(0, damage === 'emptied' ? 0 : undefined)
  const pageStart = pageBytes * Math.floor(random.between(0, bytes.length / pageBytes))
  disk.overwrite(path, damage === 'zeroed-page' ? bytes.fill(0, pageStart, pageStart + pageBytes) : bytes.fill(0))
  const [directory = ''] = path.slice(root.length + 1).split('/')
  return isPartitionDirectory(directory) && directory !== '__cluster_metadata-0'
    ? parsePartitionDirectoryName(directory)
    : undefined
}

function chooseFiles(
  paths: readonly string[],
  root: string,
  damage: (typeof deletions)[number],
  random: SeededRandom,
): readonly string[] {
  const pickOne = (among: readonly string[]) => (among.length === 0 ? [] : [random.pick(among)])
  const metadataLog = `${root}/__cluster_metadata-0`
  const [partition] = pickOne(paths.filter(path => path !== metadataLog && isPartitionDirectory(path.slice(root.length + 1))))
  const files = paths.filter(path => path.startsWith(`${partition}/`))
  const segments = files.filter(path => path.endsWith('.log'))
  // People delete either the `.log` alone, or everything with its offset.
  const withSiblings = (log: string) =>
    random.chance(0.5) ? [log] : files.filter(path => path.startsWith(log.slice(0, -'log'.length)))
  switch (damage) {
    case 'broker':
      return [root]
    case 'metadata-log':
      return [metadataLog]
    case 'partition':
      return partition === undefined ? [] : [partition]
    case 'newest-segment':
      return segments.slice(-1).flatMap(withSiblings)
    case 'any-segment':
      return pickOne(segments).flatMap(withSiblings)
    case 'index':
      return pickOne(files.filter(path => /\.(index|timeindex|snapshot)$/.test(path)))
    case 'checkpoint':
      return pickOne([
        ...paths.filter(path => path.endsWith('-offset-checkpoint')),
        ...files.filter(path => path.endsWith('-checkpoint')),
      ])
  }
}

function isPartitionDirectory(name: string): boolean {
  const parsed = name.includes('/') ? undefined : parsePartitionDirectoryName(name)
  return parsed !== undefined && parsed.suffix === undefined
}
