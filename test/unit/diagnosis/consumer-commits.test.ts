import { stampOffsetAndEpoch } from '../../../broker-core/kafka/records/batch-header.ts'
import { batch, type FakeConsumer } from '../../helpers/fakes/fake-consumer.ts'
import { type Stage, table } from './client-stage.ts'

/** Receives one record a second, and commits its offset plus `distance`. */
function consume(s: Stage, seconds: number, distance: number | null): FakeConsumer {
  const member = s.start().join().resume(-1)
  s.repeat(seconds, 1_000, offset => {
    const record = batch(1)
    stampOffsetAndEpoch(record, 0, offset, 0)
    member.fetch(offset, record).beat()
    if (distance !== null) member.commit(offset + distance)
  })
  return member
}

/** Receives five records of each partition, commits these offsets, and closes. */
function closeAt(s: Stage, ...offsets: number[]): void {
  const member = s.start().join()
  for (const [partition, offset] of offsets.entries()) {
    member.partition = partition
    member.fetch(0, batch(5)).commit(offset)
  }
  member.leave().close()
}

/** Receives five records, commits the offset of the last one, and keeps fetching. */
function idleOneShort(s: Stage, seconds: number, clientId = 'kafkajs'): void {
  const member = s.start(clientId).join().fetch(0, batch(5)).commit(4)
  s.repeat(seconds, 1_000, () => member.fetch(5).beat())
}

/** A correct consumer, whose automatic commit of each record comes just after the next one has been prefetched. */
function commitAfterPrefetch(s: Stage, records: number): void {
  const member = s.start().join().resume(-1)
  s.repeat(records, 0, offset => {
    const record = batch(1)
    stampOffsetAndEpoch(record, 0, offset, 0)
    member.fetch(offset, record)
    if (offset > 0) member.commit(offset)
    s.repeat(5, 1_000, () => member.fetch(offset + 1).beat())
  })
}

function idleAfterCommittingEach(s: Stage): void {
  const member = consume(s, 2, 0)
  s.repeat(8, 1_000, () => member.fetch(2).beat())
}

table('committed offsets', [
  ['that end one short in every partition', s => closeAt(s, 4, 4), 'commit-off-by-one', 'offset + 1'],
  ['that end one short in one partition by chance', s => closeAt(s, 4, 2)],
  ['of the next record', s => consume(s, 40, 1)],
  ['of the last record', s => consume(s, 10, 0), 'commit-off-by-one', 'offset + 1'],
  ['that go backwards', s => consume(s, 10, 1).commit(4), 'commits-go-backwards', 'once'],
  ['after a seek back', s => consume(s, 10, 1).fetch(3).commit(4)],
  ['that never come', s => consume(s, 40, null), 'never-commits', 'app consumes for billing'],
  ['that have not come yet', s => consume(s, 35, null)],
  ['that have not come for 35 s', s => consume(s, 36, null), 'never-commits'],
  ['of the last record, only three times', s => consume(s, 3, 0)],
  ['that end one short in the only partition', s => closeAt(s, 4)],
  ['that stay one short while the consumer is idle', s => idleOneShort(s, 8), 'commit-off-by-one'],
  ['that are one short while librdkafka may be processing the last record', s => idleOneShort(s, 20, 'app')],
  ['that stay one short for longer than max.poll.interval.ms', s => idleOneShort(s, 25, 'app'), 'commit-off-by-one'],
  ['that stay one short, and began with the first record', idleAfterCommittingEach, 'commit-off-by-one'],
  ['that are always one short because librdkafka has prefetched the next record', s => commitAfterPrefetch(s, 7)],
  ['that are one short until the next commit', s => idleOneShort(s, 7)],
  ['that are one short because the consumer hangs in the last record', s => [idleOneShort(s, 1), s.pass(20_000)]],
])
