import { describe, expect, it } from 'vitest'
import type { ConfigEntryView } from '../../../../src-main/contract/views/topics.ts'
import { buildAlterInput, listChanges, findUnapplied } from '../../../../src-renderer/features/topics/config/config-changes.ts'

const entry = (name: string, value: string, source: ConfigEntryView['source'], inherited = value): ConfigEntryView => ({
  name,
  value,
  source,
  inherited,
  readOnly: false,
  sensitive: false,
  type: 'string',
  documentation: null,
})
const entries = [entry('a', '1', 'topic', '0'), entry('b', '2', 'default'), entry('c', '3', 'topic', '0')]

describe('configuration changes', () => {
  it('omit those without an effect', () => {
    expect(listChanges(entries, { a: '1', b: null, gone: 'x' })).toEqual([])
    expect(listChanges(entries, { b: '2' })).toEqual([{ name: 'b', before: '2', after: '2', isReset: false }])
  })

  it('become one input with values and resets', () => {
    const lines = listChanges(entries, { c: '', a: null })
    expect(lines.map(line => [line.name, line.before, line.after])).toEqual([
      ['a', '1', '0'],
      ['c', '3', ''],
    ])
    expect(buildAlterInput(lines)).toEqual({ set: { c: '' }, reset: ['a'] })
  })

  it('are reported as unapplied until the cluster has them', () => {
    const lines = listChanges(entries, { a: null, b: '9' })
    expect(findUnapplied(entries, lines)).toEqual(['a', 'b'])
    expect(findUnapplied([entry('a', '0', 'default'), entry('b', '9', 'topic')], lines)).toEqual([])
  })

  it.each([
    ['double', '0.0001', '1.0E-4', '0.001'],
    ['list', 'compact, delete,compact', 'compact,delete', 'compact'],
    ['long', '+09223372036854775807', '9223372036854775807', '9223372036854775806'],
    ['boolean', 'TRUE', 'true', 'false'],
  ] as const)('are applied once the cluster reports their normalized %s', (type, typed, normalized, other) => {
    const lines = listChanges(entries, { b: typed })
    expect(findUnapplied([{ ...entry('b', normalized, 'topic'), type }], lines)).toEqual([])
    expect(findUnapplied([{ ...entry('b', other, 'topic'), type }], lines)).toEqual(['b'])
  })
})
