import { expect, it } from 'vitest'
import { doctorFindings } from '../../../src-main/diagnosis/clients/diagnose-clients.ts'
import { batch, type FakeConsumer, marker } from '../../helpers/fakes/fake-consumer.ts'
import { type Stage, staged, topics } from './client-stage.ts'

it.each<[string, (s: Stage) => FakeConsumer, boolean]>([
  ['ignores the offset that it has fetched', s => s.start().join().resume(5), true],
  ['fetches no offset', s => s.start().join(), true],
  ['has a new client id', s => s.start('app-2').join(), true],
  ['resumes from a reset offset', s => s.start().join().resume(18), false],
  ['follows a reset by Brokerbench', s => (s.start('brokerbench').commit(18), s.pass(1_000), s.start().join()), false],
  ['had received the records before', s => (s.start().fetch(5, batch(13)).fetch(18).close(), s.start().join()), false],
  ['belongs to another group', s => s.start('app', undefined, 'audit').join(), false],
  ['is no member', s => s.start('viewer'), false],
])('a consumer that restarts at the end and %s', (_, restart, isReported) => {
  const s = staged()
  s.start().join().resume(0).fetch(0, batch(5)).commit(5).fetch(5).leave().close()
  s.pass(3_000)
  const consumer = restart(s).fetch(18)
  const list = () => doctorFindings(s.traffic.activity('all'), topics).map(it => `${it.level}: ${it.sentence}`)
  const expected = isReported ? ['hint: billing skipped up to 13 records of orders at a restart.'] : []
  expect(list()).toEqual(expected)
  s.repeat(2, 1_000, turn => consumer.fetch(18 + turn, batch(1)).commit(19 + turn))
  expect(list()).toEqual(expected)
})

it('names the record after the transaction marker at which a consumer keeps restarting', () => {
  const s = staged()
  s.repeat(8, 3_000, () => s.start().resume(5).fetch(5, marker(7, true), batch(9)).close())
  const oddRecords = { at: () => undefined, findFirstRecord: () => 6 }
  expect(doctorFindings(s.traffic.activity('all'), topics, { oddRecords })).toMatchObject([
    { sentence: 'app keeps retrying orders-0 @ 6.', about: { records: [{ offset: 6 }] } },
  ])
})
