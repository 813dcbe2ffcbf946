import { readFileSync } from 'node:fs'
import { join } from 'node:path'
import { expect, it, onTestFinished } from 'vitest'
import { writeDecoderFiles } from '../helpers/data/decoder-files.ts'
import { startCluster } from '../helpers/clusters/in-process-cluster.ts'
import { openWorkbenchOn } from '../helpers/app/workbench-in-process.ts'

const manual = readFileSync(join(import.meta.dirname, '../../docs/guides/ui/decoders.md'), 'utf8')
const example = /```js\n(.*?)```/s.exec(manual)?.[1] ?? ''

it('the decoder of the manual writes, shows and finds records, but only while it is in the list', async () => {
  const cluster = await startCluster({ brokers: 1 })
  await cluster.broker(1)?.ready
  const workbench = openWorkbenchOn(cluster.bootstrap.map(({ host, port }) => `${host}:${port}`).join(','))
  onTestFinished(() => workbench.close().then(() => cluster.close()))
  const { call, stream, connection } = workbench
  const onTopic = { connection, topic: 'readings' }
  await call('connections.update', { connection, readOnly: false })
  await call('topics.create', { ...onTopic, partitions: 1 })

  await expect(call('decoders.add', { path: 'readings.mjs' })).rejects.toThrow('is not an absolute path')
  await expect(call('decoders.add', { path: writeDecoderFiles({ 'readings.mjs': '\n}' }) })).rejects.toThrow(
    'readings.mjs, line 2',
  )
  const path = writeDecoderFiles({ 'readings.mjs': example })
  expect(await call('decoders.add', { path: `"${path}"` })).toBe('readings')

  const text = '{"sensor":9223372036854775807,"celsius":-21.5}'
  await call('records.produce', { ...onTopic, value: { encoding: 'custom', decoder: 'readings', text } })
  await call('records.produce', { ...onTopic, value: { encoding: 'text', text: 'abc' } })
  const reading = { ...onTopic, partitions: null, start: { kind: 'oldest' }, isolation: 'read-uncommitted' } as const
  const rows = async (valueDecoder: `custom:${string}`) =>
    (await call('records.open', { ...reading, valueDecoder, fields: ['sensor'], firstRows: 10 })).firstPage?.rows
  expect(await rows('custom:readings')).toMatchObject([
    { value: { text, sizeBytes: 10 }, fields: ['9223372036854775807'] },
    { value: { text: '61 62 63', reason: 'readings.mjs, line 2: expected 10 bytes, found 3' } },
  ])

  const filter = { kind: 'text', text: '-21.5', in: 'value', caseSensitive: true } as const
  const hits: number[] = []
  for await (const item of stream(
    'records.scan',
    { ...reading, valueDecoder: 'custom:readings', filter },
    new AbortController().signal,
  ))
    if (item.kind === 'hits') hits.push(...item.rows.map(row => row.offset))
  expect(hits).toEqual([0])

  await call('decoders.remove', { name: 'readings' })
  for (const name of ['readings', path])
    expect((await rows(`custom:${name}`))?.[0]?.value?.reason).toContain('there is no custom decoder')
})
