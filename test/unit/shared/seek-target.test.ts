import * as fc from 'fast-check'
import { expect, it } from 'vitest'
import { formatSeekPosition, parseSeekTarget } from '../../../src-main/shared/seek/seek-target.ts'

const topics = new Map(Object.entries({ carts: 6, 'carts-1': 2, 'carts.dlt': 6, 'stock-2026': 4, stock: 3, single: 1 }))
const nowMs = Date.parse('2027-03-10T12:00:00Z')
const parse = (text: string, defaultTopic?: string) => parseSeekTarget(text, { topics, defaultTopic, timeZone: 'UTC', nowMs })
const listPositions = (text: string, defaultTopic?: string) =>
  parse(text, defaultTopic).positions.map(formatSeekPosition).join(', ')

it.each([
  ['carts-3@412', 'carts-3 @ 412'],
  ['stock-2026 [[2]] @1,204', 'stock-2026-2 @ 1204'],
  ['stock-2026@7', 'offset 7 of stock-2026'],
  ['offset 7 of carts-1', 'offset 7 of carts-1'],
  ['single @ 7', 'single-0 @ 7'],
  ['carts-1@7', 'carts-1 @ 7'],
  ['topic=carts-1 partition=0 offset=7', 'carts-1-0 @ 7'],
  ['2027-03-08 10:15:07 ERROR cannot read partition carts.dlt-2 at offset 9.', 'carts.dlt-2 @ 9'],
  ['[clientId=carts-2, groupId=carts] Seeking to offset 9 for partition stock-1', 'stock-1 @ 9'],
  ['groupId=carts, partition=1, topic=stock, offset=9', 'stock-1 @ 9'],
  ['topic: carts\n\tpartition : 3\n\tepoch:2 offset    : 9', 'carts-3 @ 9'],
  [String.raw`{"msg":"{\"topic\":\"carts\",\"partition\":3,\"offset\":\"9\"}"}`, 'carts-3 @ 9'],
  ['\u001B[32mtopic\u001B[0m=carts \u001B[32mpartition\u001B[0m=3 \u001B[32moffset\u001B[0m=9', 'carts-3 @ 9'],
  ['enviado a carts [partição 4] offset 9', 'carts-4 @ 9'],
  ['kcat -C -t carts -p 1 -o 9', 'carts-1 @ 9'],
  ['err="bad character at offset 14" partition=1 kafka_offset=9 topic=carts', 'carts-1 @ 9'],
  ['topic=carts partition=1 msg="bad character at offset 14" offset=9', 'carts-1 @ 9'],
  ["The record 9 from topic-partition 'carts-3' has waited for 60 seconds", 'carts-3 @ 9'],
  ['Invalid { partition: Partition { topic: Topic("carts"), index: 3 }, offset: 9 }', 'carts-3 @ 9'],
  ['{"Topic":"carts","Partition":{"Value":3,"IsSpecial":false},"Offset":{"Value":9}}', 'carts-3 @ 9'],
  ['Dispatched message 9 from carts/1 to the DLQ', 'carts-1 @ 9'],
  ['https://ui.example/topics/carts?offset=9&partition=1', 'carts-1 @ 9'],
  ['partition carts-3, logStartOffset=2, offset=9', 'carts-3 @ 9'],
  ['partition carts-3 at offset 9\nCaused by: unexpected token at offset 17', 'carts-3 @ 9'],
  ['carts-3@9 failed in worker-2 offset 17', 'carts-3 @ 9'],
  ['com.example.Retry-1@1846274 topic=carts partition=3 offset=9', 'carts-3 @ 9'],
  ['{carts-0=Meta{offset=18, note=some longer text}, carts-2=Meta{offset=44}}', 'carts-0 @ 18, carts-2 @ 44'],
  ['carts-3@9,carts-3@10,carts-3@9', 'carts-3 @ 9, carts-3 @ 10'],
  ['{"stock":{"2":18,"0":17}}', 'stock-2 @ 18, stock-0 @ 17'],
  ['carts/3/9 and stock:1:2 and stock-2026-3-4', 'carts-3 @ 9, stock-1 @ 2, stock-2026-3 @ 4'],
  ['billing   carts   3   6280   7484   1204', 'carts-3 @ 6280'],
  ['PartitionId=3 Offset=5 Topic=carts', 'carts-3 @ 5'],
  ['topic=carts partition=3 committed_offset=400 offset=412', 'carts-3 @ 412'],
  ['[topic_name] => carts [partition] => 2 [offset] => 640', 'carts-2 @ 640'],
  ['to topic=carts.dlt, the record of carts partition 3 offset 4', 'carts-3 @ 4'],
  ['Seeking to offset 77 for partition carts-4\nBackoff exhausted for carts-2@5', 'carts-4 @ 77, carts-2 @ 5'],
  [`topic=carts key=${'k'.repeat(36)} partition=3 offset=4 topic=stock key=k partition=1 offset=7`, 'carts-3 @ 4, stock-1 @ 7'],
  ['carts 0:5, 1:7', 'carts-0 @ 5, carts-1 @ 7'],
  ['Failed to process carts/3 at 410: undefined method', 'carts-3 @ 410'],
  ['Marking carts/0:7 as processed', 'carts-0 @ 7'],
  ["(carts,3,410) ('stock', 1, 2)", 'carts-3 @ 410, stock-1 @ 2'],
])('finds the records in %j, whichever topic is open', (text, positions) => {
  expect(parse(text)).toMatchObject({ time: undefined, problems: [] })
  expect([listPositions(text), listPositions(text, 'single')]).toEqual([positions, positions])
})

it.each([
  ['3:412', 'carts-3 @ 412'],
  ['0:5, 1:7', 'carts-0 @ 5, carts-1 @ 7'],
  ['delivered to partition 5 (offset 501)', 'carts-5 @ 501'],
  ['offset 9', 'offset 9 of carts'],
  ['[stock-1] ERROR failed at partition 3, offset 9', 'carts-3 @ 9'],
  ['group stock failed at partition 3, offset 9', 'carts-3 @ 9'],
])('reads %j in the open topic', (text, positions) => {
  expect(listPositions(text, 'carts')).toBe(positions)
  expect(parse(text)).toMatchObject({ positions: [], problems: expect.arrayContaining([expect.stringContaining('no topic')]) })
})

it.each([
  'invoices-3@412',
  'topic=invoices partition=3 offset=412',
  'groupId=carts: wrote to topic invoices partition 3 offset 412',
  'invoices [3] at offset 412',
  'offset 412 of partition 3 of invoices',
  'error for partition invoices-3 at offset 412',
  'Seeking to offset 412 for partition invoices-3',
  'invoices@412',
  'invoices offset 412',
  'invoices 3:412',
  'consumer/invoices/4 abandoned a message at offset 230',
  "from 'invoices' (partition 3, offset 412)",
  'error for partition carts-5-3 at offset 412',
  'invoices:3:412',
])('never replaces the unknown topic of %j with the open one', text => {
  expect(parse(text, 'carts')).toMatchObject({ positions: [], problems: [expect.stringMatching(/no topic (invoices|carts-5)$/)] })
})

it('names an unknown topic, and a partition that does not exist', () => {
  expect(parse('topic=invoices partition=3 offset=4', 'carts').problems).toEqual(['this cluster has no topic invoices'])
  expect(parse('moved carts-1@2 to invoices-0@3')).toMatchObject({
    positions: [{ offset: 2 }],
    problems: [expect.stringContaining('invoices')],
  })
  expect(parse('stock-3@4').problems).toEqual(['stock has only 3 partitions, so there is no partition 3'])
})

it.each([
  'carts-1@example.com',
  'carts-2@1.4.0',
  'ORD-100500',
  'Expiring 12 record(s) for carts-3:120001 ms has passed since batch creation',
  'Connection to node 1 (stock-1:9092) could not be established',
  'GET /api/carts?limit=20&offset=40',
  'assigned [carts-0, carts-2]',
  'fetched carts-3 500 records',
  'carts-3 @ 1,2',
  '3:05',
  'SELECT * FROM carts ORDER BY id LIMIT 20 OFFSET 40',
  'GET /carts/3/412 HTTP/1.1',
  'paused carts/3 at 5 pm',
  '(carts,3,410,500)',
  'the job is ahead of the latest offset: 2 partition id: 3',
  'Received message 9 from the gateway',
  `Traceback:\n  File "app.py", line 7, in <module>\n    seek(TopicPartition('carts', 1, 0))\nKeyError: 'id'`,
])('finds no record in %j', text => expect(listPositions(text, 'carts')).toBe(''))

it('only suggests a topic whose name is an ordinary word of the text', () => {
  const text = 'out of stock: cannot process the record at partition=2 offset=9'
  const guesses = [{ topic: 'stock', partition: 2, offset: 9 }]
  expect(parse(text)).toMatchObject({ positions: [], guesses })
  expect(parse(text, 'carts')).toMatchObject({ positions: [], guesses: [...guesses, { topic: 'carts' }] })
})

it.each([
  'failed on invoices partition 3 offset 412',
  'error reading invoices, partition=3 offset=412',
  'invoices at offset 412',
  'partition 3 offset 412 in invoices',
])('only suggests the open topic for %j', text => {
  expect(parse(text, 'carts')).toMatchObject({
    positions: [],
    guesses: [{ topic: 'carts', offset: 412 }],
    problems: [expect.stringMatching(/no topic invoices$/)],
  })
})

it.each([
  ['carts-3@410..419', 'carts-3 @ 410..419'],
  ['carts 3:410..419', 'carts-3 @ 410..419'],
  ['Failed to process carts/3 at 410..419: revoked', 'carts-3 @ 410..419'],
  ['10..19', 'offset 10..19 of stock'],
  ['carts 10..19', 'offset 10..19 of carts'],
  ['offset 10..19 of carts', 'offset 10..19 of carts'],
  ['0:5, 1:7..9', 'stock-0 @ 5..5, stock-1 @ 7..9'],
  ['19..10', ''],
  ['invoices 10..19', ''],
  ['1799399698031..1799399699031', ''],
])('reads the ranges of %j', (text, ranges) => {
  const target = parse(text, 'stock')
  expect([target.positions, target.ranges.map(formatSeekPosition).join(', ')]).toEqual([[], ranges])
})

it('names both readings of the repeated hour of autumn', () => {
  const target = parseSeekTarget('carts 2026-10-25 02:30', { topics, defaultTopic: undefined, timeZone: 'Europe/Berlin', nowMs })
  expect(target).toMatchObject({ time: undefined, problems: [expect.stringMatching(/UTC\+02:00 or .*UTC\+01:00/)] })
})

it.each([
  'invoices yesterday 14:00',
  'invoices 2027-03-09 14:00:00',
  'topic=invoices time=2027-03-09T10:00:00Z',
  'up to yesterday 14:00',
  '2027-03-09 14:00 and earlier',
  'evening yesterday 8:00',
  '2027-03-09 14:00 New York',
  '2027-03-09 14:00:00 New York',
  '2027-03-09 14:00:00 new york',
  '2027-03-09 14:00:00 San Francisco',
])('drops no word of %j', text => expect(parse(text, 'carts')).toMatchObject({ positions: [], time: undefined }))

it('reads 3:39 both ways, unless the partition does not exist', () => {
  const time = { topic: 'carts', fromMs: Date.parse('2027-03-10T03:39:00Z') }
  expect(parse('3:39', 'carts')).toMatchObject({ positions: [{ partition: 3, offset: 39 }], time, problems: [] })
  expect(parse('carts 3:39')).toMatchObject({ positions: [{ partition: 3, offset: 39 }], time })
  expect(parse('10:15', 'carts')).toMatchObject({ positions: [], time: { topic: 'carts' }, problems: [] })
})

it('reads a range after a topic, and names the cause of an ambiguous date', () => {
  expect(parse('stock yesterday 09:00 to 10:00', 'carts').time).toMatchObject({
    topic: 'stock',
    fromMs: Date.parse('2027-03-09T09:00:00Z'),
    untilMs: Date.parse('2027-03-09T10:00:00Z'),
  })
  expect(parse('03/04/2026 10:15')).toMatchObject({ time: undefined, problems: [expect.stringContaining('could mean')] })
})

it('finds the record in a long stack trace, and rejects a whole log', () => {
  const frames = Array.from(
    { length: 200 },
    (_, line) => `\tat com.example.carts.Handler$1.run(Handler.java:${line}) ~[app-1.2.jar:1.2]`,
  )
  const trace = ['Listener failed', ...frames, 'Caused by: bad value for partition carts-3 at offset 9'].join('\n')
  expect(listPositions(trace)).toBe('carts-3 @ 9')
  expect(parse(trace.repeat(100))).toMatchObject({ positions: [], problems: [expect.stringContaining('too long')] })
})

it('reads back every position that the product prints', () => {
  const anyPosition = fc
    .constantFrom(...topics)
    .chain(([topic, count]) => fc.record({ topic: fc.constant(topic), partition: fc.nat(count - 1), offset: fc.nat(10 ** 9) }))
  fc.assert(
    fc.property(anyPosition, position => {
      expect(parse(`stuck at ${formatSeekPosition(position)}.`, 'single').positions).toEqual([position])
    }),
    { numRuns: 500, seed: 152 },
  )
})
