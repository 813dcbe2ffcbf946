import { expect, it } from 'vitest'
import { txnOffsetCommit } from '../../../broker-core/kafka/protocol/messages/28-txn-offset-commit.ts'
import { stampOffsetAndEpoch } from '../../../broker-core/kafka/records/batch-header.ts'
import { doctorFindings } from '../../../src-main/diagnosis/clients/diagnose-clients.ts'
import type { Stop } from '../../../src-main/diagnosis/records/odd-records.ts'
import { batch, type FakeConsumer } from '../../helpers/fakes/fake-consumer.ts'
import { levelsOf, type Stage, staged, table, topics } from './client-stage.ts'

function receive(member: FakeConsumer, offset: number, count: number): FakeConsumer {
  const records = batch(count)
  stampOffsetAndEpoch(records, 0, offset, 0)
  return member.fetch(offset, records).fetch(offset + count)
}

const idle = (s: Stage, member: FakeConsumer, offset: number, seconds: number) =>
  s.repeat(seconds, 1_000, () => member.fetch(offset).beat())

/** One member receives 20 records, commits and closes. Returns its successor. */
function restart(s: Stage, committed: number): FakeConsumer {
  receive(s.start().join().resume(-1), 0, 20).commit(committed).leave().close()
  s.pass(1_000)
  return s.start().join().resume(committed)
}

function receiveAfterPause(s: Stage, seconds: number): void {
  const member = restart(s, 20)
  idle(s, member, 20, 60)
  idle(s, receive(member, 20, 1), 21, seconds)
}

function repeatLastRecord(s: Stage, { commits = true, seconds = 5 }): void {
  const member = receive(restart(s, 19), 19, 1)
  s.pass(10)
  if (commits) member.commit(19)
  idle(s, member, 20, seconds)
  member.leave().close()
}

table('a restarted consumer', [
  ['that has nothing to consume', s => idle(s, restart(s, 20), 20, 60)],
  ['whose first commit is not due yet', s => receiveAfterPause(s, 4)],
  ['that commits only every two minutes', s => receiveAfterPause(s, 125)],
  ['that no longer commits', s => receiveAfterPause(s, 151), 'never-commits', 'since it joined'],
  ['that commits the last record again', s => repeatLastRecord(s, {}), 'commit-off-by-one', 'committed 19'],
  ['that hangs in the last record', s => repeatLastRecord(s, { commits: false })],
  ['that commits while it crashes at the last record', s => repeatLastRecord(s, { seconds: 1 })],
])

it.each([
  [60, false, 'hint'],
  [60, true, 'risk'],
  [151, false, 'risk'],
])('a new group without a commit for %i s (exited: %s) gets a %s', (seconds, hasExited, level) => {
  const s = staged()
  const member = receive(s.start().join().resume(-1), 0, 20)
  idle(s, member, 20, seconds)
  if (hasExited) member.leave().close()
  expect(levelsOf(s)).toEqual([`${level} never-commits`])
})

const commitInTransaction = (s: Stage) => s.start('producer').connection.ask(txnOffsetCommit, 3, { groupId: 'billing' })()

it.each<[string, (s: Stage, member: FakeConsumer) => unknown, string[]]>([
  ['after a commit', (_, member) => member.commit(5), ['A record in orders is odd.']],
  ['without a commit', () => undefined, ['A consumer of orders may have stopped at an odd record.']],
  ['after leaving its group', (_, member) => member.leave(), []],
  ['whose producer commits for it', commitInTransaction, []],
])('a consumer that disconnects %s', (_, play, expected) => {
  const s = staged()
  const member = receive(s.start().join().resume(-1), 0, 20)
  play(s, member)
  member.close()
  const at = ({ exit }: Stop) =>
    exit?.hasLeft ? undefined : { offset: 5, what: 'is odd', sentence: '', fix: '', isCandidate: exit?.commit === 'none' }
  expect(doctorFindings(s.traffic.activity('all'), topics, { oddRecords: { at } }).map(it => it.sentence)).toEqual(expected)
})

it.each([
  ['their own client ids', ['a', 'b']],
  ['one client id', ['app', 'app']],
])('gives a finding each to two groups with %s that exit at one odd record', (_, clientIds) => {
  const s = staged()
  const members = clientIds.map((clientId, index) => s.start(clientId, 'librdkafka', `group-${index}`).join().resume(5))
  for (const member of members) receive(member, 5, 20)
  for (const member of members) member.close()
  const at = () => ({ offset: 5, what: 'is odd', sentence: '', fix: '', isCandidate: false })
  const findings = doctorFindings(s.traffic.activity('all'), topics, { oddRecords: { at } })
  expect(findings.map(it => it.groups)).toEqual([['group-0'], ['group-1']])
})
