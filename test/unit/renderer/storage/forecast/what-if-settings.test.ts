import * as fc from 'fast-check'
import { describe, expect, it } from 'vitest'
import { readableValue } from '../../../../../src-renderer/common/configs/config-value-text.ts'
import { editableValue, typedSetting } from '../../../../../src-renderer/common/configs/typed-setting.ts'
import { parseWhatIfSettings } from '../../../../../src-renderer/features/storage/forecast/what-if-settings.ts'

describe('what-if settings', () => {
  it.each([
    ['retention.ms', '7 days', '604800000'],
    ['retention.ms', '1 day 12 hours', '129600000'],
    ['retention.ms', '1.5 h', '5400000'],
    ['retention.ms', '36H', '129600000'],
    ['retention.ms', '604,800,000', '604800000'],
    ['retention.ms', 'forever', '-1'],
    ['retention.ms', '-1', '-1'],
    ['max.compaction.lag.ms', 'no limit', '9223372036854775807'],
    ['retention.bytes', '1 GiB', '1073741824'],
    ['retention.bytes', '500 MB', '500000000'],
    ['retention.bytes', '2g', '2147483648'],
    ['retention.bytes', 'no limit', '-1'],
    ['min.cleanable.dirty.ratio', '50%', '0.5'],
    ['min.cleanable.dirty.ratio', '0,3', '0.3'],
  ])('%s: %s', (name, text, value) => {
    expect(typedSetting(name, text)).toEqual({ value })
  })

  it('parse every value in its displayed form', () => {
    for (const [name, value] of [
      ['retention.ms', '604800000'],
      ['retention.ms', '-1'],
      ['segment.ms', '90000000'],
      ['delete.retention.ms', '0'],
      ['max.compaction.lag.ms', '9223372036854775807'],
      ['retention.bytes', '-1'],
      ['segment.bytes', '1073741824'],
      ['min.cleanable.dirty.ratio', '0.5'],
    ] as const)
      expect(typedSetting(name, readableValue(name, value))).toEqual({ value })
  })

  it('fill a field with text that parses back to exactly the value', () => {
    const multiple = (units: number[]) =>
      fc.tuple(fc.nat(50_000), fc.constantFrom(...units), fc.constantFrom(0, 1)).map(([count, unit, rest]) => count * unit + rest)
    const setting = fc.oneof(
      fc.tuple(fc.constant('retention.ms'), multiple([1, 1_000, 3_600_000, 86_400_000])),
      fc.tuple(fc.constant('segment.bytes'), fc.oneof(multiple([1, 1_000, 1_024, 1_024 ** 3]), fc.constant(2 ** 31 - 1))),
      fc.tuple(
        fc.constant('min.cleanable.dirty.ratio'),
        fc.nat(1_000).map(count => count / 1_000),
      ),
    )
    fc.assert(
      fc.property(setting, ([name, value]) => {
        expect(typedSetting(name, editableValue(name, String(value)))).toEqual({ value: String(value) })
      }),
    )
    expect([editableValue('retention.ms', '315360000000'), editableValue('retention.bytes', String(1_024 ** 4))]).toEqual([
      '3650 days',
      '1024 GiB',
    ])
    expect(typedSetting('retention.ms', '3,651 days')).toMatchObject({ problem: expect.stringContaining('3651 or 3.651') })
  })

  it.each([
    ['retention.ms', '7 apples'],
    ['retention.ms', '7 days or so'],
    ['retention.ms', ''],
    ['retention.bytes', '5 days'],
    ['min.cleanable.dirty.ratio', 'half'],
  ])('reject %s: “%s”', (name, text) => {
    expect(typedSetting(name, text)).toEqual({ problem: expect.stringMatching(/^Enter a /) })
  })

  it('are applied only if they are valid and differ from the current ones', () => {
    const current = [
      { name: 'retention.ms', value: '604800000', source: 'topic' as const },
      { name: 'min.cleanable.dirty.ratio', value: '0.5', source: 'cluster' as const },
      { name: 'delete.retention.ms', value: '90060000', source: 'cluster' as const },
    ]
    const rules = [{ name: 'min.cleanable.dirty.ratio', type: 'double' as const, choices: null, minimum: 0, maximum: 1 }].map(
      rule => ({ ...rule, default: null, documentation: null }),
    )
    const typed = {
      'retention.ms': '1 week',
      'min.cleanable.dirty.ratio': '0.50',
      'segment.ms': 'soon',
      'segment.bytes': '1 MiB',
    }
    expect(parseWhatIfSettings(typed, current, rules as never)).toEqual({
      changed: { 'segment.bytes': '1048576' },
      problems: { 'segment.ms': expect.any(String) },
    })
    // The displayed form of 25 hours and 1 minute omits the minute.
    expect(parseWhatIfSettings({ 'delete.retention.ms': '1 day 1 hour' }, current, []).changed).toEqual({})
    expect(parseWhatIfSettings({ 'min.cleanable.dirty.ratio': '150%' }, current, rules as never).problems).toEqual({
      'min.cleanable.dirty.ratio': 'Enter at most 1.',
    })
  })

  it('are unchanged if Kafka reports the same number in another notation', () => {
    const current = [{ name: 'min.cleanable.dirty.ratio', value: '1.0', source: 'topic' as const }]
    expect(parseWhatIfSettings({ 'min.cleanable.dirty.ratio': '1' }, current, [])).toEqual({ changed: {}, problems: {} })
  })
})
