import { afterAll, describe, expect, it } from 'vitest'
import { openDirectoryCalls } from '../../../helpers/app/directory-calls.ts'
import { dumpedRecords, partitionsBefore, shownPartitions } from '../../../helpers/checks/dumped-metadata.ts'
import { dumpedFiles, recordedDump } from '../../../helpers/clients/kafka-dump.ts'
import { unpackRecording } from '../../../helpers/data/recorded-directories.ts'

describe.each(['kafka', 'brokerbench'] as const)('the metadata calls on a directory of %s', by => {
  const recording = unpackRecording(by)
  const directory = openDirectoryCalls(recording.clean)
  const { connection } = directory
  afterAll(async () => {
    await directory.close()
    recording.remove()
  })
  const lines = dumpedFiles(recordedDump(by)).get(`clean/__cluster_metadata-0/${'0'.repeat(20)}.log`) ?? []
  const dumped = dumpedRecords(lines)

  it('every record has the position, time and fields that Kafka’s dump tool prints', async () => {
    expect(dumped.length).toBeGreaterThan(30)
    const { records } = await directory.call('metadata.records', { connection, count: 500 })
    const ours = records.toReversed().map(({ offset, epoch, atMs, type, json }) => {
      const words = type.replaceAll(/(?<=[a-z])(?=[A-Z])/g, '_').toUpperCase()
      return { offset, epoch, atMs, type: words, data: JSON.parse(json) as unknown }
    })
    expect(ours).toMatchObject(dumped)
  })

  it('the state before each record is the result of replaying the earlier ones', async () => {
    for (const { offset } of dumped) {
      const state = await directory.call('metadata.state', { connection, before: offset })
      expect([state.offset, shownPartitions(state)]).toEqual([offset, partitionsBefore(dumped, offset)])
      expect(state.atMs).toBe(dumped.findLast(it => it.offset < offset)?.atMs ?? null)
    }
  })
})
