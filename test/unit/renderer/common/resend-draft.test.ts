import { describe, expect, it, onTestFinished, vi } from 'vitest'
import type { LocalSchema } from '../../../../src-main/contract/views/app.ts'
import type { DecodedPart, RecordDetail } from '../../../../src-main/contract/views/records.ts'
import {
  emptyProduceForm,
  applyDraft,
  validateForm,
  produceInput,
} from '../../../../src-renderer/features/produce/produce-form.ts'
import { bridge } from '../../../../src-renderer/bridge/bridge.ts'
import { loadDraft, resendDraft } from '../../../../src-renderer/common/records/resend-draft.ts'

const schemas: LocalSchema[] = [{ name: 'Order', type: 'AVRO', file: 'orders.avsc', topic: 'orders', part: 'value' }]
const part = (decoder: DecodedPart['decoder'], text: string, reason = ''): DecodedPart => ({
  decoder,
  text,
  reason,
  sizeBytes: 1,
  truncated: false,
  language: 'json',
  failure: null,
  alternatives: [],
})
const read = (shown: DecodedPart, choice: 'auto' | 'schema:Other' = 'auto') => ({
  topic: 'orders',
  name: 'value' as const,
  part: shown,
  choice,
})
const bytesOf = (text: string): Uint8Array => new TextEncoder().encode(text)
const formWith = (bytes: Uint8Array, shown: DecodedPart, choice?: 'schema:Other') =>
  applyDraft(emptyProduceForm, { partition: 0, key: null, value: resendDraft(bytes, read(shown, choice), schemas), headers: [] })
const sentValue = (form: typeof emptyProduceForm) => produceInput('local', 'orders', form, 'UTC').value

describe('a record that is edited and sent again', () => {
  it('has the raw values of its schema if it is shown with the decoder connect', async () => {
    const record = { connection: 'local', topic: 'orders', partition: 0, offset: 0 }
    const detailOf = (value: DecodedPart) => ({ ...record, key: null, value, headers: [] }) as unknown as RecordDetail
    onTestFinished(() => void vi.restoreAllMocks())
    vi.spyOn(bridge, 'stream').mockReturnValue([] as never)
    const call = vi
      .spyOn(bridge, 'call')
      .mockResolvedValueOnce(detailOf(part('avro', '{"day":1}', 'Avro framed with schema 1 of the registry')))
      .mockResolvedValueOnce({ bytes: Uint8Array.of(0, 0, 0, 0, 1, 2), from: 0, totalBytes: 6 })
    const draft = await loadDraft(record, detailOf(part('connect', '{"day":"1970-01-02"}')), { key: 'hex', value: 'connect' })
    expect(call).toHaveBeenCalledWith('records.detail', { ...record, keyDecoder: 'hex', valueDecoder: 'auto' })
    expect(draft.value?.edited).toEqual({ encoding: 'registry', text: '{"day":1}' })
  })

  it('is shown as formatted JSON, but sent byte for byte if nothing changed', () => {
    const form = formWith(bytesOf('{"id": 9007199254740993}'), part('json', '{\n  "id": 9007199254740993\n}'))
    expect(form.value).toMatchObject({ encoding: 'json', text: '{\n  "id": 9007199254740993\n}' })
    expect(sentValue(form)).toEqual({ encoding: 'json', text: '{"id": 9007199254740993}' })
  })

  it('stays on one line if it was on one, and keeps the spaces in its texts', () => {
    const form = formWith(bytesOf('{"id":1}'), part('json', '{\n  "id": 1\n}'))
    const edited = { ...form, value: { ...form.value, text: '{\n  "id": 2,\n  "note": "a  \\" b"\n}' } }
    expect(sentValue(edited)).toEqual({ encoding: 'json', text: '{"id":2,"note":"a  \\" b"}' })
  })

  it('uses the schema that decoded it, from the schema folder or the registry', () => {
    const avro = Uint8Array.of(2, 0xff)
    const text = '{"id":1}'
    const changed = (form: typeof emptyProduceForm) => ({ ...form, value: { ...form.value, text: '{"id":2}' } })
    const byTopic = formWith(avro, part('avro', text, 'Avro, schema orders.avsc'))
    expect(sentValue(byTopic)).toEqual({ encoding: 'base64', text: 'Av8=' })
    expect(sentValue(changed(byTopic))).toEqual({ encoding: 'schema', text: '{"id":2}', schema: 'schema:Order' })
    const chosen = formWith(avro, part('protobuf', text, 'chosen for this topic'), 'schema:Other')
    expect(sentValue(changed(chosen))).toMatchObject({ encoding: 'schema', schema: 'schema:Other' })
    const registered = formWith(avro, part('avro', text, 'Avro framed with schema 7 of the registry'))
    expect(validateForm(registered, 'UTC')).toEqual({})
    expect(validateForm(changed(registered), 'UTC')).toEqual({ value: 'Choose a subject' })
  })

  it('keeps the message of a Protobuf schema, and its indexes', () => {
    const message = { name: 'shop.Motor', indexes: [1] }
    const shown = {
      ...part('protobuf', '{"motor_id":"m-1"}', 'Protobuf framed with schema 7 of the registry: motor-value version 1'),
      schema: { subject: 'motor-value', version: 1 },
      message,
    }
    const form = formWith(Uint8Array.of(0, 255), shown)
    expect(sentValue(form)).toMatchObject({ encoding: 'base64' })
    const edited = { ...form, value: { ...form.value, text: '{"motor_id":"m-2"}' } }
    expect(sentValue(edited)).toEqual({ encoding: 'registry', text: '{"motor_id":"m-2"}', subject: 'motor-value', message })
    const other = { ...form, value: { ...form.value, message: { name: 'shop.Site' } } }
    expect(sentValue(other)).toMatchObject({ encoding: 'registry', message: { name: 'shop.Site' } })
  })

  it('stays in its text encoding, and on one line', () => {
    const bytes = Uint8Array.from([...bytesOf('{"city":"K'), 0xf6, ...bytesOf('ln"}')])
    const form = formWith(bytes, part('windows-1252', '{\n  "city": "Köln"\n}', 'chosen for this topic'))
    expect(sentValue(form)).toMatchObject({ encoding: 'base64' })
    const edited = { ...form, value: { ...form.value, text: '{\n  "city": "Bonn"\n}' } }
    expect(sentValue(edited)).toEqual({ encoding: 'windows-1252', text: '{"city":"Bonn"}' })
    expect(formWith(Uint8Array.of(0xff, 0xfe, 65, 0), part('utf-16le', 'A')).value.encoding).toBe('base64')
  })

  it('is edited as bytes if it could not be re-encoded in the same format', () => {
    const framed = part('avro', '{}', 'Avro, schema orders.avsc, after a 5-byte header')
    expect(formWith(Uint8Array.of(0xff), framed).value).toMatchObject({ encoding: 'base64', text: '/w==' })
    expect(formWith(Uint8Array.of(0xff), { ...part('cbor', '{"a":'), truncated: true }).value.encoding).toBe('base64')
  })
})
