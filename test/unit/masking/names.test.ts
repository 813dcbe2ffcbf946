import * as fc from 'fast-check'
import { describe, expect, it } from 'vitest'
import type { Masking } from '../../../src-main/contract/masking.ts'
import type { MaskReport } from '../../../src-main/contract/slice-contents.ts'
import { formatMasking } from '../../../src-main/shared/wording/mask-report.ts'
import { listNames } from '../../../src-main/masking/survey/names/list-names.ts'
import { Masker } from '../../../src-main/masking/masker.ts'
import { proposeFields } from '../../../src-main/masking/preview-masking.ts'
import type { TopicMasker } from '../../../src-main/masking/topic-masker.ts'
import { maskAll, maskerOf, recordOf, rulesOf, runs, secret, surveyOf, textOf, topicOf } from './masked.ts'

const anonymize = rulesOf(['anonymize'])
const times = <T>(count: number, create: (index: number) => T): T[] => Array.from({ length: count }, (_, index) => create(index))
/** A word that no pattern recognizes. With fewer than five letters, each masker would shuffle a table of all such words. */
const user = (index: number) => `zqx${String(index).replace(/\d/g, digit => 'bcdfghjklm'.charAt(Number(digit)))}a`
const toRecord = (value: unknown) => recordOf(typeof value === 'string' ? value : JSON.stringify(value))
const toTopic = (values: readonly unknown[]) => topicOf('t', 1, values.map(toRecord))

function run(masking: Masking, values: readonly unknown[]) {
  const topic = toTopic(values)
  const masker = maskerOf(masking, [topic])
  const texts = maskAll(masker, topic).map(it => textOf(it.value) ?? '')
  return { masker, texts, output: texts.join('\n'), report: masker.summarize().reports[0] as MaskReport }
}

describe('a name in plain JSON', () => {
  /** Masks nine records, the first of which have the name. */
  const runWith = (name: string, records: number, masking = anonymize) =>
    run(
      masking,
      times(9, id => ({ inner: { id, ...(id < records && { [name]: 'Original' }) } })),
    )
  const stays = (name: string, records: number) => runWith(name, records).output.includes(JSON.stringify(name))

  const unusualNames = [
    '@ada',
    '@ada:example.org',
    '#ada',
    'ada.lovelace',
    'Ada Lovelace',
    'tenant.plan',
    'Order Ref',
    'config.yaml',
    'users/ada/id',
    'user4711',
    'U04AB2CD',
    '1815',
    '99.9',
    'Baker Street',
    'Mary Ann Price',
    'Ada Long',
    'ada.key',
    'user:ada',
    '+49ada',
    '$ada',
    'ada.name',
    'price@v2',
    'How did you hear about us today?',
    '张伟',
    'Иванов',
    'محمد',
  ]

  it.each(unusualNames)('is replaced if a minority of the records have it: %s', name => expect(stays(name, 4)).toBe(false))

  it.each(unusualNames)('stays if most records have it, and is listed for review: %s', name => {
    for (const masking of [anonymize, rulesOf(['value.inner'])]) {
      const { output, report, masker } = runWith(name, 5, masking)
      expect(output).toContain(`${JSON.stringify(name)}:`)
      expect(output).not.toContain('Original')
      expect(report).toMatchObject({ sharedNames: [name], namesReplacedIn: [] })
      expect(formatMasking(report)).toContain(`  review first: These names stay because most records share them: ${name}`)
      expect(JSON.stringify(masker.summarizeForSharing())).not.toContain(name)
      expect(listNames([...(masker.topics.get('t')?.survey.tree.root.descendants() ?? [])])[0]).toMatchObject({
        kind: 'doubtful',
        names: [name],
      })
    }
  })

  it.each(['ada@shop.example', '12 Baker Street', '+4930123456', '10.1.2.3', 'user-3fa85f64-5717-4562-b3fc-2c963f66afa6'])(
    'is replaced although every record has it, because it is a private value: %s',
    name => expect(stays(name, 9)).toBe(false),
  )

  it.each(['tenant.plan', '404'])(
    'is replaced although every record has it, if it is unconfirmed or in a declared map: %s',
    name => {
      const confirmed = { ...anonymize, names: [{ topic: 't', keep: ['inner', 'id'] }] }
      for (const masking of [confirmed, rulesOf(['anonymize', 'value.inner.*'])])
        expect(runWith(name, 9, masking).output).not.toContain(`"${name}"`)
    },
  )

  it('is not shared because it recurs in one record, or in two of many', () => {
    const acl = { acl: { 'Ada Lovelace': 'r' } }
    for (const rare of [[{ docs: times(30, () => acl) }], [acl, acl]])
      expect(run(anonymize, [...times(50, n => ({ n })), ...rare]).output).not.toContain('Lovelace')
  })

  it('stays in an optional object that enough records have, and in a rare one if it is a field elsewhere', () => {
    const row = { 'tenant.plan': 'x' }
    const values = times(100, n => ({ after: row, ...(n === 0 && { before: row }), ...(n < 20 && { guest: { 氏名: 'x' } }) }))
    expect(run(anonymize, values).report.namesReplacedIn).toEqual([])
  })

  it('is replaced with a warning if only one of several event types has it', () => {
    const values = times(60, n => ({ type: n % 3, ...(n % 3 === 0 && { 'tenant.plan': 'x' }) }))
    expect(run(anonymize, values).report.warnings).toContainEqual(expect.stringContaining('Replaced 1 name that many records'))
  })

  it('is not shared by a single record', () => expect(run(anonymize, [{ 'Ada Lovelace': 1 }]).output).not.toContain('Ada'))

  it.each([
    '+1',
    '@type',
    '$oid',
    'sha256',
    'line1',
    'http.method',
    'First Name',
    'com.shop.Refund',
    'größe',
    'kunde',
    '$ref',
    '$current_url',
    'thread.name',
    'Due Date',
    'm.room.power_levels',
  ])('stays even if it is rare: %s', name => expect(stays(name, 1)).toBe(true))

  it.each([
    ['owner', 'lovelace', 'lovelace', false],
    ['besitzer', 'Lovelace', 'lovelace', false],
    ['owner', 'mary_price', 'mary_price', false],
    ['type', 'card', 'card', true],
    ['label', 'total', 'total', true],
  ])('beside the masked value %s = %s: the rare name %s stays = %s', (field, value, name, isKept) => {
    const values = times(3, n => ({ mods: { ...(n === 2 && { [name]: true }), size: 1 }, [field]: n === 2 ? value : user(n) }))
    expect(run(anonymize, values).output.includes(`"${name}":`)).toBe(isKept)
  })

  it('stays if most records have it, although a value equals it', () => {
    const values = times(3, () => ({ paid: true, outcome: 'PAID' }))
    expect(run(anonymize, values).report.sharedNames).toEqual(['paid'])
  })

  it('is proposed as data, and still shows its value to be private', () => {
    const values = times(3, n => ({ owner: 'lovelace', people: n === 0 ? { lovelace: 1, 'Baker Street': 1, id: 1 } : { id: 1 } }))
    const { names, fields } = proposeFields(surveyOf(toTopic(values), rulesOf(['proposed'])))
    expect(names).toMatchObject([
      { kind: 'data', object: 'value.people', names: ['lovelace', 'Baker Street'] },
      { kind: 'field', names: ['owner', 'people', 'id'] },
    ])
    expect(fields.find(it => it.field === 'value.people.Baker Street')?.privateBecause).toBe('its name suggests an address')
  })

  it.each<[string, (n: number) => object, string[]]>([
    ['only Chinese fields', n => ({ 订单: n, 地址: { 城市: 'x', ...(n === 0 && { 街道: 'y' }) } }), []],
    ['Russian events', n => (n % 2 === 0 ? { создан: { город: 'x' } } : { удалён: 1 }), []],
    ['Japanese fields', n => ({ 注文: n, data: { メモ: 'x' } }), []],
    ['Chinese columns in an envelope', n => ({ op: 'c', after: { id: n, 姓名: 'x', ...(n === 0 && { 城市: 'y' }) } }), []],
    ['only Chinese columns of one type', () => ({ op: 'c', after: { 姓名: 'x', 城市: 'y' } }), []],
    ['Latin fields', n => ({ id: n, title: 'x', ...(n === 0 && { 张伟: 1 }) }), ['张伟']],
    ['Chinese fields and a Russian name', n => ({ 订单: n, 投票: n === 0 ? { Иванов: 1 } : { 总数: 1 } }), ['Иванов']],
  ])('is judged by its script in a topic with %s', (_, create, replaced) => {
    const values = times(6, create)
    const { output } = run(anonymize, values)
    const names = new Set(JSON.stringify(values).match(/\p{L}+(?=":)/gu))
    expect([...names].filter(name => !output.includes(`"${name}":`))).toEqual(replaced)
  })

  it('stays if it varies, but is a field elsewhere', () => {
    const columns = ['farbe', 'menge', 'preis', 'ort']
    const row = Object.fromEntries(columns.map(name => [name, 'x']))
    const createChange = (n: number) => ({ [columns[n % 4] as string]: 'y' })
    expect(
      run(
        anonymize,
        times(20, n => ({ old: createChange(n), row })),
      ).report.namesReplacedIn,
    ).toEqual([])
    expect(
      run(
        anonymize,
        times(20, n => ({ old: createChange(n) })),
      ).report.namesReplacedIn,
    ).toEqual(['value.old'])
  })

  it('is judged by a sample of the topic, which counts no record twice', () => {
    const topic = toTopic(times(6, n => ({ votes: { [user(n)]: n % 2 === 0 ? 1 : 'no' } })))
    const selection = { ...topic, sample: topic.sample.slice(0, 4) }
    const maskFirst = (selected: typeof topic, sample: typeof topic.sample) => {
      const survey = surveyOf(selected, anonymize)
      survey.addSample(sample)
      return textOf(maskAll(new Masker({ masking: anonymize, secret, surveys: [survey] }), selected)[0]?.value)
    }
    const one = { ...topic, sample: topic.sample.slice(0, 1) }
    expect(maskFirst(one, [])).toContain(user(0))
    expect(maskFirst(one, topic.sample)).not.toContain(user(0))
    expect(maskFirst(selection, topic.sample)).not.toContain(user(0))
  })

  it('is replaced in an object with more names than are tracked', () => {
    const votes = Object.fromEntries(times(5_100, n => [user(n), true]))
    const { texts, masker } = run(anonymize, [{ votes }, { votes }])
    const names = Object.keys((JSON.parse(texts[1] ?? '') as { votes: object }).votes)
    expect(new Set(names).size).toBe(5_100)
    expect(names.filter(name => name in votes).length).toBeLessThan(10)
    expect(masker.state().fields).toEqual(['value.votes'])
  })

  it('is one of too many in an object, so that the value becomes a placeholder', () => {
    const { output, report } = run(anonymize, [`{${times(100_001, n => `"zq${n}@":1`).join()}}`])
    expect(report.warnings).toEqual(['t gets 1 placeholder, because the value has more than 100,000 names in one object.'])
    expect(output.includes('zq')).toBe(false)
  })

  it('is listed with its decision, doubtful ones first', () => {
    const values = times(9, n => ({ kunde: n, ...(n === 8 && { ada: 1 }), seen: { [user(n)]: 1 } }))
    expect(proposeFields(surveyOf(toTopic(values), rulesOf(['proposed']))).names).toMatchObject([
      { kind: 'doubtful', object: 'value', names: ['ada'] },
      { kind: 'data', object: 'value.seen', names: times(9, user) },
      { kind: 'field', names: ['kunde', 'seen'] },
    ])
  })

  it('keeps its decision when a copy is resumed', () => {
    const before = toTopic(times(9, n => ({ seen: { [user(n)]: 1 }, tags: { ada: 1, 404: 1 } })))
    const after = toTopic(times(9, n => ({ seen: { [user(8)]: 1 }, tags: n === 0 ? { ada: 1, 404: 1 } : { [user(n)]: 1 } })))
    const interrupted = maskerOf(anonymize, [before])
    const resumed = new Masker({
      masking: anonymize,
      secret,
      surveys: [surveyOf(after, anonymize)],
      earlier: interrupted.state(),
    })
    expect(maskAll(resumed, before)).toEqual(maskAll(interrupted, before))
  })
})

describe('confirmed names', () => {
  const confirmed: Masking = { ...anonymize, names: [{ topic: 't', keep: ['kunde', 'ada.lovelace'] }] }

  it('stay, and any other is replaced, even a field that first appears in the last record', () => {
    const values = times(1_100, n => ({ kunde: 1, 'ada.lovelace': 1, ...(n === 1_099 && { status: 1 }) }))
    const { texts, report } = run(confirmed, values)
    expect(Object.keys(JSON.parse(texts.at(-1) ?? '') as object)).toEqual([
      'kunde',
      'ada.lovelace',
      expect.not.stringMatching('status'),
    ])
    expect(report.unreviewedNames).toBe(0)
    expect(report.warnings).toContain('Names that are not confirmed were replaced, which includes any new fields: value.')
    expect(run(anonymize, values).report.unreviewedNames).toBe(3)
  })

  it('do not hide a field from the proposals', () => {
    const masking = { ...confirmed, anonymize: false, proposed: true }
    expect(run(masking, [{ kunde: 1, firstName: 'Original' }]).output).toMatch(/"firstName":"(?!Original)/)
  })
})

describe('the summary for a bundle', () => {
  const values = times(30, n => ({ zqcounter: n, zqouter: { email: 'a@b.example', 'zq.inner.id': 'c@d.example' }, status: 'x' }))

  it.each([['anonymize'], ['proposed'], ['value.status'], ['anonymize', 'keep value.*.email']])(
    'has no unreviewed name with %s',
    (...rules) => {
      const { masker } = run(rulesOf(rules), values)
      expect(JSON.stringify(masker.summarize())).toContain('zq')
      expect(JSON.stringify(masker.summarizeForSharing())).not.toContain('zq')
    },
  )

  it('has none where names were replaced, or as the reason why a field looks private', () => {
    const repeating = times(30, n => ({ zqid: `A-${7_000 + n}`, copy: `A-${7_000 + n}`, zqmap: { [`@${user(n)}`]: 1 } }))
    const { masker, report } = run(rulesOf(['anonymize', 'keep value.copy']), repeating)
    expect(report).toMatchObject({ namesReplacedIn: ['value.zqmap'], looksPrivate: [{ reason: 'it repeats value.zqid' }] })
    expect(JSON.stringify(masker.summarizeForSharing())).not.toContain('zq')
  })

  it('does not call a path masked that has kept fields, and still warns about counters', () => {
    const { masked, reports } = run(rulesOf(['anonymize', 'keep-safe']), values).masker.summarizeForSharing()
    expect(masked).toEqual([])
    expect(reports[0]?.warnings).toContain('Counters in t can be guessed from the offsets, also in fields joined with them.')
  })

  it('has the names that are confirmed or in a rule', () => {
    const { masker } = run(
      { ...rulesOf(['anonymize', 'keep value.status']), names: [{ topic: null, keep: ['zqcounter'] }] },
      values,
    )
    expect(masker.summarizeForSharing()).toEqual(masker.summarize())
  })
})

describe('the report', () => {
  it('draws many fields as a tree, after what needs a check', () => {
    const item = Object.fromEntries(times(11, n => [`f${n}`, 'x']))
    const { report } = run(anonymize, [{ id: 1, data: { object: { item, price: { net: 1, tax: 2 } } } }])
    expect(formatMasking(report)).toEqual([
      '  unreviewed: 18 names stay, and may be data, also in this report. To review them, run: brokerbench mask t --anonymize',
      '  kept: no values',
      '  masked: 14 fields',
      '    value (14): id',
      '      data.object (13): item (11) and price (2)',
      '  options: times are shifted into the past by a secret number of weeks, and records that cannot be masked become placeholders',
    ])
  })

  it('draws a few long paths as a tree too, and lists all that a branch counts', () => {
    const long = 'x'.repeat(90)
    const { report } = run(anonymize, [{ [long]: { size: 1, '@ada': 1 } }])
    expect(formatMasking(report).slice(-3, -1)).toEqual(['  masked: 3 fields', `    value.${long} (3): (itself), size and *`])
  })

  it('does not draw a name with dots as a branch', () => {
    const item = Object.fromEntries(times(11, n => [`f${n}`, 'x']))
    const { report } = run(anonymize, [{ item, 'http.url': 'x', 'http.request.id': [{ a: 1, b: 2 }], http: 1 }])
    expect(formatMasking(report).slice(-4, -1)).toEqual([
      '    value (15): http.url and http',
      expect.stringContaining('item (11)'),
      '      http.request.id[] (2): a and b',
    ])
  })

  it('does not take dates for a counter', () => {
    const { report } = run(
      anonymize,
      times(28, n => ({ dob: new Date(Date.UTC(2015, 5, 1 + n)).toISOString().slice(0, 10) })),
    )
    expect(report.warnings).toEqual([])
  })

  it('and the records are the same whether or not the values that stay are decoded', () => {
    const word = fc.constantFrom(
      'Ada1815',
      'ada1815!',
      'x',
      '',
      'QWRhMTgxNSEh',
      '10.0.0.1',
      '+4930123456',
      '123-45-6789',
      'a@b.example',
    )
    const value = fc.oneof(word, fc.integer(), fc.boolean(), fc.constant('{"a":"Ada1815"}'))
    const maskWith = (values: readonly object[], isPreview: boolean) => {
      const topic = toTopic(values)
      const masker = maskerOf(['value.secret'], [topic])
      ;(masker.topics.get('t') as TopicMasker).isPreview = isPreview
      return [maskAll(masker, topic), masker.summarize()]
    }
    fc.assert(
      fc.property(fc.array(fc.record({ a: value, b: value, secret: fc.constant('Ada1815') }), { minLength: 4 }), values => {
        expect(maskWith(values, false)).toEqual(maskWith(values, true))
      }),
      runs,
    )
  })
})
