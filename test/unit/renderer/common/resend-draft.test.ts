import { describe, expect, it, onTestFinished, vi } from 'vitest'
import type { DecodedPart, RecordDetail } from '../../../../src-main/contract/views/records.ts'
import { emptyProduceForm, applyDraft, produceInput } from '../../../../src-renderer/features/produce/produce-form.ts'
import { formToSaved } from '../../../../src-renderer/features/produce/saved-form.ts'
import { validateForm } from '../../../../src-renderer/features/produce/validate-form.ts'
import { bridge } from '../../../../src-renderer/bridge/bridge.ts'
import { loadDraft, resendDraft } from '../../../../src-renderer/common/records/resend-draft.ts'

const registered = { framing: 'confluent', format: 'AVRO', id: { kind: 'id', value: '7' } } as const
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
  part: shown,
  choice,
})
const bytesOf = (text: string): Uint8Array => new TextEncoder().encode(text)
const formWith = (bytes: Uint8Array, shown: DecodedPart, choice?: 'schema:Other') =>
  applyDraft(emptyProduceForm, { partition: 0, key: null, value: resendDraft(bytes, read(shown, choice)), headers: [] })
const sentValue = (form: typeof emptyProduceForm) => produceInput('local', 'orders', form, 'UTC').value

describe('a record that is edited and sent again', () => {
  it('has the raw values of its schema if it is shown with the decoder connect', async () => {
    const record = { connection: 'local', topic: 'orders', partition: 0, offset: 0 }
    const detailOf = (value: DecodedPart) => ({ ...record, key: null, value, headers: [] }) as unknown as RecordDetail
    onTestFinished(() => void vi.restoreAllMocks())
    const call = vi
      .spyOn(bridge, 'call')
      .mockResolvedValueOnce(detailOf({ ...part('avro', '{"day":1}'), envelope: registered }))
      .mockResolvedValueOnce({ bytes: Uint8Array.of(0, 0, 0, 0, 1, 2), from: 0, totalBytes: 6 })
    const draft = await loadDraft(record, detailOf(part('connect', '{"day":"1970-01-02"}')), { key: 'hex', value: 'connect' })
    expect(call).toHaveBeenCalledWith('records.detail', { ...record, keyDecoder: 'hex', valueDecoder: 'auto' })
    expect(draft.value?.edited).toEqual({ encoding: 'registry', text: '{"day":1}', envelope: registered })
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
    const single = { framing: 'single-object', format: 'AVRO', localSchema: 'Order' } as const
    const local = formWith(avro, { ...part('avro', text), envelope: single })
    expect(sentValue(local)).toEqual({ encoding: 'base64', text: 'Av8=' })
    expect(sentValue(changed(local))).toEqual({ encoding: 'schema', text: '{"id":2}', schema: 'schema:Order', envelope: single })
    const withoutSubject = changed(formWith(avro, { ...part('avro', text), envelope: registered }))
    expect(validateForm(withoutSubject, 'UTC')).toEqual({})
    expect(sentValue(withoutSubject)).toEqual({ encoding: 'registry', text: '{"id":2}', envelope: registered })
  })

  it('stays in its partition only while its key is unchanged, and is saved without it', () => {
    const form = applyDraft(emptyProduceForm, { partition: 3, key: { encoding: 'text', text: 'C-82' }, value: null, headers: [] })
    const findPartition = (sent: typeof form) => produceInput('local', 'orders', sent, 'UTC').partition
    const edited = { ...form, key: { ...form.key, text: 'C-292' } }
    expect([form, edited, { ...edited, partition: '1' }].map(findPartition)).toEqual([3, null, 1])
    expect(formToSaved(form, 'gold', 'orders').partition).toBeNull()
  })

  it('keeps the message of a Protobuf schema, and its indexes', () => {
    const message = { name: 'shop.Motor', indexes: [1] }
    const shown = {
      ...part('protobuf', '{"motor_id":"m-1"}', 'Protobuf framed with schema 7 of the registry: motor-value version 1'),
      envelope: { ...registered, subject: 'motor-value', version: 1, message },
    }
    const form = formWith(Uint8Array.of(0, 255), shown)
    expect(sentValue(form)).toMatchObject({ encoding: 'base64' })
    const edited = { ...form, value: { ...form.value, text: '{"motor_id":"m-2"}' } }
    expect(sentValue(edited)).toMatchObject({ encoding: 'registry', text: '{"motor_id":"m-2"}', subject: 'motor-value', message })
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
    expect(formWith(Uint8Array.of(0xff), framed).value).toMatchObject({
      encoding: 'base64',
      text: '/w==',
      whyBytes: 'Brokerbench cannot write its format',
    })
    expect(formWith(Uint8Array.of(0xff), { ...part('cbor', '{"a":'), truncated: true }).value.encoding).toBe('base64')
  })
})
