import { mkdtempSync, readFileSync, rmSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { gunzipSync } from 'node:zlib'
import { afterAll, expect, it } from 'vitest'
import { openDirectoryCalls } from '../../../helpers/app/directory-calls.ts'
import { dumpedRecords, partitionsBefore, shownPartitions } from '../../../helpers/checks/dumped-metadata.ts'
import { dumpedFiles } from '../../../helpers/clients/kafka-dump.ts'
import { projectFolder } from '../../../helpers/app/serve-process.ts'
import { unpackArchive } from '../../../helpers/system/archives.ts'

/**
 * The metadata log of an Apache Kafka 4.3.1 that ran with `metadata.log.max.record.bytes.between.snapshots=2000`,
 * `metadata.max.retention.ms=3000` and `metadata.log.segment.ms=4000`. It begins in the middle, with three snapshots.
 */
const fixture = join(projectFolder, 'test', 'fixtures', 'metadata-snapshot')
const folder = mkdtempSync(join(tmpdir(), 'brokerbench-snapshot-'))
unpackArchive(join(fixture, 'kafka.tar.gz'), folder)
const directory = openDirectoryCalls(join(folder, 'clean'))
const { connection } = directory
afterAll(async () => {
  await directory.close()
  rmSync(folder, { recursive: true, force: true })
})

const dumped = dumpedFiles(gunzipSync(readFileSync(join(fixture, 'kafka.dump.gz'))).toString('utf8'))
const snapshots = [...dumped]
  .filter(([name]) => name.endsWith('.checkpoint'))
  .map(([name, lines]) => [Number(name.slice(0, 20)), dumpedRecords(lines)] as const)
const logged = [...dumped].flatMap(([name, lines]) => (name.endsWith('.log') ? dumpedRecords(lines) : []))

it.each(snapshots)('the state before offset %i is what Kafka wrote into its snapshot', async (offset, records) => {
  const state = await directory.call('metadata.state', { connection, before: offset })
  expect(state).toMatchObject({ offset, startOffset: snapshots[0]?.[0] })
  expect(shownPartitions(state)).toEqual(partitionsBefore(records, Number.POSITIVE_INFINITY))
  const settings = state.sections.find(it => it.kind === 'configs')?.items.flatMap(({ facts }) => facts.map(it => it.join('=')))
  const theirs = records.filter(it => it.type === 'CONFIG_RECORD').map(({ data }) => `${data.name}=${data.value}`)
  expect(settings?.sort()).toEqual(theirs.sort())
})

it('steps go from one change to the next, in both directions, and skip records that change nothing', async () => {
  const [first = 0] = snapshots[0] ?? []
  const changes = logged.map(it => it.offset).filter(offset => offset >= first)
  expect(changes.length).toBeGreaterThan(4)
  const now = await directory.call('metadata.state', { connection })
  expect([now.changedUntil, now.laterOffset]).toEqual([(changes.at(-1) ?? 0) + 1, null])
  const back: number[] = []
  for (let at = now; typeof at.earlierOffset === 'number'; ) {
    back.push(at.earlierOffset)
    at = await directory.call('metadata.state', { connection, before: at.earlierOffset })
  }
  const states = [first, ...changes.map(offset => offset + 1)]
  expect(back).toEqual(states.slice(0, -1).reverse())
  const forth: number[] = []
  for (let at = await directory.call('metadata.state', { connection, before: first }); typeof at.laterOffset === 'number'; ) {
    forth.push(at.laterOffset)
    at = await directory.call('metadata.state', { connection, before: at.laterOffset })
  }
  expect(forth).toEqual(states.slice(1))
})

it('a search counts everything that matches', async () => {
  const { sections } = await directory.call('metadata.state', { connection, find: 'EVENTS-1' })
  expect(sections.find(it => it.kind === 'topics')).toMatchObject({ found: 1, count: 17, items: [{ name: 'events-1' }] })
})
