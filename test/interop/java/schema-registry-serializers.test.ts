import { afterAll, beforeAll, describe, expect, it } from 'vitest'
import { startFakeRegistry } from '../../helpers/checks/serializers/fake-registries.ts'
import { type RowTopics, startRowTopics } from '../../helpers/checks/serializers/row-topics.ts'
import { findRecordingFile, libraries, order, readRecording, type Row, rows } from '../../helpers/checks/serializers/table.ts'
import { exportAndImport, generate, produceNew, resend } from '../../helpers/checks/serializers/writes.ts'
import { type Serdes, startSerdes } from './schema-registry/serdes.ts'

const generatedCount = 20
const generatedOrder = { customer: expect.any(String), cents: expect.any(Number), state: expect.stringMatching(/^(NEW|PAID)$/) }

/** The same order in the same format, as another library frames it. */
function readForeignRecording({ library, format }: Row) {
  const other = library === 'glue' ? 'confluent' : 'glue'
  return readRecording(rows.find(row => row.library === other && row.format === format) as Row)
}

describe.each(libraries)('%s', library => {
  const ownRows = rows.filter(row => row.library === library)
  let serdes: Serdes

  beforeAll(async () => {
    serdes = await startSerdes(library)
  })
  afterAll(() => serdes.close())

  it('writes the recorded records, and reads them', async () => {
    const lines: string[] = []
    for (const row of ownRows) {
      const registry = await startFakeRegistry(row)
      const record = await serdes.serialize(row, registry.url)
      await expect.soft(serdes.deserialize(row, registry.url, record), row.topic).resolves.toEqual(order)
      const { value, headers } = record
      lines.push(`${JSON.stringify({ topic: row.topic, key: 'order-1', value, headers, registered: registry.registered() })}\n`)
    }
    await expect(lines.join('')).toMatchFileSnapshot(findRecordingFile(library))
  })

  describe('deserializes', () => {
    let topics: RowTopics

    beforeAll(async () => {
      topics = await startRowTopics(ownRows)
    })
    afterAll(() => topics.close())

    it.each(ownRows.map(row => [row.topic, row] as const))('what we write to %s, and no other framing', async (_name, row) => {
      const topic = await topics.open(row)
      const warnings = [
        await exportAndImport(topic),
        await resend(topic, text => text.replace('1250', '1251')),
        await produceNew(topic),
        await generate(topic, generatedCount),
      ]
      expect(warnings.flat()).toEqual([])

      const received: unknown[] = []
      for (const record of await topic.readAdded()) received.push(await serdes.deserialize(row, topic.registryUrl, record))
      const [imported, edited, produced, ...generated] = received
      expect({ imported, edited, produced }).toEqual({ imported: order, edited: { ...order, cents: 1251 }, produced: order })
      expect(generated).toEqual(Array.from({ length: generatedCount }, () => expect.objectContaining(generatedOrder)))
      expect(new Set(generated.map(value => JSON.stringify(value))).size).toBeGreaterThan(1)

      await expect(serdes.deserialize(row, topic.registryUrl, readForeignRecording(row))).rejects.toThrow(`${library} rejects it`)
    })
  })
})
