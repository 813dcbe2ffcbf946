import { describe, expect, it } from 'vitest'
import type { RecordRow } from '../../../../src-main/contract/views/records.ts'
import { emptyProfile, extendProfile } from '../../../../src-renderer/features/messages/grid/columns/column-profile.ts'
import { findMissingKey, listValuePreview } from '../../../../src-renderer/features/messages/grid/columns/field-previews.ts'
import { shortenText } from '../../../../src-renderer/features/messages/grid/columns/text-previews.ts'
import { preview, row } from '../../../helpers/data/record-rows.ts'

const createRow = (value: object | string, overrides: Partial<RecordRow> = {}, offset = 0) =>
  row(0, offset, { key: null, value: preview(typeof value === 'string' ? value : JSON.stringify(value)), ...overrides })
const createProfile = (values: readonly (object | string)[], overrides: Partial<RecordRow> = {}) =>
  extendProfile(
    emptyProfile,
    values.map((value, offset) => createRow(value, overrides, offset)),
  )
const noOptions = { inColumns: [], redundantFields: [], constants: {} }
const id = /ORD-1/g
const createLog = (level: string, message: string) => ({
  agent: { name: `node-${level}` },
  stream: level.toLowerCase(),
  log: { level },
  message,
})

describe('a row of several topics', () => {
  /** The record appears twice, so all of its fields are constant. */
  function listTexts(value: object, overrides: Partial<RecordRow> = {}, highlight: RegExp | null = id) {
    const { rows, constants } = createProfile([value, value], { topic: 'events', ...overrides })
    return listValuePreview(rows[0]!, { ...noOptions, constants, isKeyDropped: true }, highlight)?.map(it => it.text)
  }

  it.each<[string, object, string[]]>([
    ['status', { order: 'ORD-1', currency: 'EUR', method: { type: 'card' }, status: 'DECLINED' }, ['DECLINED', 'ORD-1']],
    ['outer type', { object: 'event', data: { id: 'ORD-1', status: 'open' }, type: 'failed' }, ['failed', 'ORD-1', 'open']],
    [
      'CloudEvents type',
      { specversion: '1.0', id: 'a', source: '/s', type: 'placed', data: { id: 'ORD-1' } },
      ['placed', 'ORD-1'],
    ],
    ['change', { before: { no: 'ORD-1', step: 'a' }, after: { no: 'ORD-1', step: 'b' }, op: 'u' }, ['u', 'b', 'ORD-1']],
    ['level and message', createLog('WARN', 'ORD-1 is late'), ['WARN', 'ORD-1 is late']],
    [
      'outcome, which says more than a finished action',
      { action: 'completed', run: { branch: 'ORD-1', status: 'completed', conclusion: 'failure' } },
      ['failure', 'ORD-1', 'completed'],
    ],
    [
      'deeply nested status, if that is beside the match',
      { live: 'false', batch: { items: [{ item: { card: { type: 'visa' }, order: 'ORD-1', status: 'REFUSED' } }] } },
      ['REFUSED', 'ORD-1'],
    ],
    [
      'own fields, not the status of a part',
      { order: 'ORD-1', template: 'thanks', batch: { items: [{ item: { status: 'REFUSED' } }] } },
      ['thanks', 'ORD-1'],
    ],
    [
      'message, if its type is only a level',
      { object: { name: 'ORD-1' }, reason: 'BackOff', message: 'Restarting the container', type: 'Warning' },
      ['Warning', 'Restarting the container', 'ORD-1'],
    ],
    ['status, whatever its type', { order: 'ORD-1', message: 'Hello', type: 'normal', status: 'LOST' }, ['LOST', 'ORD-1']],
    ['type, if that is no level', { order: 'ORD-1', message: 'Happy birthday', type: 'GiftAdded' }, ['GiftAdded', 'ORD-1']],
    ['first other field', { order: 'ORD-1', template: 'thanks', address: { state: 'TX' } }, ['thanks', 'ORD-1']],
  ])('leads with its %s, and then the match', (_, value, texts) => {
    expect(listTexts(value)?.slice(0, texts.length)).toEqual(texts)
  })

  it('leads with the match if a column already says what happened', () => {
    const record = createRow({ note: 'Leave it at the door', order: 'ORD-1', status: 'FAILED' }, { topic: 'events' })
    expect(listValuePreview(record, { ...noOptions, inColumns: ['status'] }, id)?.[0]?.text).toBe('ORD-1')
  })

  it('leads with the type in a header', () => {
    const headers = [{ name: 'ce_type', value: preview('cancelled') }]
    expect(listTexts({ by: 'Ada', order: 'ORD-1' }, { headers })).toEqual(['cancelled', 'ORD-1', 'Ada'])
  })

  it('shows a match outside the value', () => {
    const matchedFields = [{ field: 'header.order', text: 'ORD-1' }]
    expect(listTexts({ by: 'Ada', status: 'PAID' }, { matchedFields })).toEqual(['PAID', 'ORD-1', 'Ada'])
  })

  it('keeps its id without a key column', () => {
    const key = preview('ORD-1')
    for (const copy of [{ order: 'ORD-1' }, {}])
      expect(listTexts({ by: 'Ada', status: 'PAID', ...copy }, { key }, null)).toEqual(['PAID', 'ORD-1', 'Ada'])
    const keys = [true, false].map(isKeyDropped =>
      findMissingKey(createRow('paid', { key }), { ...noOptions, isKeyDropped }, null),
    )
    expect(keys).toEqual(['ORD-1', undefined])
  })
})

describe('a log record', () => {
  it('has a column for its level, and leads the value with its message', () => {
    const { fields, rows } = createProfile([createLog('INFO', 'Started'), createLog('ERROR', 'Connection refused')])
    const inColumns = fields.map(it => it.path)
    expect([inColumns, listValuePreview(rows[0]!, { ...noOptions, inColumns }, null)?.[0]?.text]).toEqual([
      ['log.level'],
      'Started',
    ])
  })

  it.each([
    ['2026-01-01T10:00:00.000Z WARN [pay,4bf9] c.a.pay.Gateway : card declined', 'WARN …card declined'],
    ['2026-01-01 10:00:00,123 [main] ERROR com.acme.App - no route - giving up', 'ERROR …no route - giving up'],
    ['[2026-01-01 10:00:00,123] INFO Started in 3 s', 'INFO …Started in 3 s'],
    ['An ERROR is not always a level', null],
  ])('shortens the line %s', (line, shown) => {
    expect(shortenText(createRow(line), {}, null)).toBe(shown)
  })
})

describe('long texts that begin alike', () => {
  function shorten(texts: readonly string[], highlight: RegExp | null = null) {
    const { rows, sharedParts } = createProfile(texts)
    return shortenText(rows[0]!, sharedParts, highlight)
  }
  const createFix = (symbol: string, second: number) =>
    ['8=FIX.4.4', '35=D', '49=BROKER-LONDON', '56=ACME', `52=20260101-10:00:0${second}`, `55=${symbol}`, `44=${second}`].join(
      '\u0001',
    )
  const orders = [createFix('SAP', 1), createFix('IBM', 2)]

  it('show where they differ, and a match', () => {
    expect([shorten(orders), shorten(orders, /ACME/g)]).toEqual(['…55=SAP 44=1', '…56=ACME …55=SAP 44=1'])
  })

  it('keep the words after the first difference', () => {
    const sentences = ['Ada', 'Ben'].map(name => `The nightly reconciliation job of the ledger found that ${name} has paid twice`)
    expect(shorten(sentences)).toBe('…Ada has paid twice')
  })

  it('stay whole without another text to compare with', () => {
    expect(shorten([orders[0]!, orders[0]!])).toBeNull()
  })
})
