import { describe, expect, it } from 'vitest'
import { masking } from '../../../src-main/contract/masking.ts'
import { Masker } from '../../../src-main/masking/masker.ts'
import { maskAll, recordOf, type SampledTopic, secret, surveyOf, textOf, topicOf } from './masked.ts'

const ids = Array.from({ length: 25 }, (_, index) => index + 1)
const createTopic = (name: string, toValue: (id: number) => object, toKey = (id: number) => `${name}-${id * 7_919}`) =>
  topicOf(
    name,
    2,
    ids.map(id => recordOf(JSON.stringify(toValue(id)), toKey(id))),
  )

/** Masks one topic in a run of its own. As in a copy, the run also knows the topics that the rules name. */
function maskAlone(written: readonly string[], topic: SampledTopic, all: readonly SampledTopic[], version?: 1) {
  const rules = written.map(it => /^(?:(?<topic>\w+):)?(?<field>[^=]+)(?:=(?<as>\w+))?$/.exec(it)?.groups)
  const parsed = masking.parse({ version, rules: rules.map(it => ({ ...it })) })
  const keyed = all.filter(it => it !== topic && written.some(rule => rule.startsWith(`${it.name}:`)))
  const otherTopicSurveys = keyed.map(it => surveyOf(it, parsed))
  const masker = new Masker({ masking: parsed, secret, surveys: [surveyOf(topic, parsed)], otherTopicSurveys })
  return maskAll(masker, topic).map(it => JSON.parse(textOf(it.value) ?? '') as Record<string, unknown>)
}

describe('the rules of a version 1 file', () => {
  it.each<[string, string, string, (id: number) => unknown, string[]]>([
    ['ids', 'number', 'customerId', id => `C-${104_400 + 37 * id}`, ['a:value.number', 'b:value.customerId']],
    ['small numbers', 'number', 'referrer', id => id, ['a:value.number', 'b:value.referrer']],
    ['rules without topics', 'number', 'referrer', id => id, ['value.number', 'value.referrer']],
    ['whole values', 'number', 'referrer', id => id, ['value']],
    ['an id and a number', 'accountNumber', 'payer', id => 40_518_200 + id, ['a:value.accountNumber', 'b:value.payer']],
    ['names', 'name', 'buyer', id => `Ada L${id}`, ['a:value.name', 'b:value.buyer=name']],
    ['dates', 'born', 'since', id => `1984-03-${String(id).padStart(2, '0')}`, ['a:value.born', 'b:value.since=date']],
    ['ids beside a masked key', 'number', 'referrer', id => id, ['a:value.number', 'b:value.referrer', 'b:key']],
    [
      'names beside a key of that kind',
      'name',
      'buyer',
      id => `Ada L${id}`,
      ['a:value.name', 'b:value.buyer=name', 'a:key=name'],
    ],
  ])('join %s across runs', (_, left, right, toValue, rules) => {
    const a = createTopic('a', id => ({ [left]: toValue(id) }))
    const b = createTopic('b', id => ({ [right]: toValue(id) }))
    const pseudonyms = maskAlone(rules, a, [a, b], 1).map(it => it[left])
    expect(maskAlone(rules, b, [a, b], 1).map(it => it[right])).toEqual(pseudonyms)
    expect(pseudonyms).not.toEqual(ids.map(toValue))
  })

  it.each([
    ['a:value.number', 'b:value.referrer'],
    ['value.number', 'value.referrer'],
  ])('join %s and %s if the key repeats one of them', (...rules) => {
    const toId = (id: number) => `C-${104_400 + 37 * id}`
    const a = createTopic('a', id => ({ number: toId(id) }), toId)
    const b = createTopic('b', id => ({ referrer: toId(id) }))
    expect(maskAlone(rules, b, [a, b], 1)).toEqual(maskAlone(rules, a, [a, b], 1).map(it => ({ referrer: it['number'] })))
  })

  it('keep a join when only one run finds a copy of the field', () => {
    const rules = ['a:value.number', 'b:value.referrer']
    const a = createTopic('a', id => ({ number: id * 7_919 }))
    const b = createTopic('b', id => ({ referrer: id * 7_919, copy: id * 7_919 }))
    const expected = maskAlone(rules, a, [], 1).map(({ number }) => ({ referrer: number, copy: number }))
    expect(maskAlone(rules, b, [], 1)).toEqual(expected)
  })

  it('give a masked key the pseudonyms of version 2, even if the rule of a value comes first', () => {
    const rules = ['a:value.number', 'b:key', 'b:value.id']
    const toId = (id: number) => `C-${104_400 + 37 * id}`
    const b = createTopic('b', id => ({ id: toId(id) }), toId)
    expect(maskAlone(rules, b, [], 1)).toEqual(maskAlone(rules, b, []))
  })

  it('differ from those of version 2 only after the first field of a kind', () => {
    const rules = ['a:value.number', 'a:value.name', 'b:value.referrer']
    const a = createTopic('a', id => ({ number: id, name: `Ada L${id}` }))
    const b = createTopic('b', id => ({ referrer: id }))
    expect(maskAlone(rules, a, [], 1)).toEqual(maskAlone(rules, a, []))
    expect(maskAlone(rules, b, [], 1)).not.toEqual(maskAlone(rules, b, []))
  })
})
