import { expect, it } from 'vitest'
import { Masker } from '../../../src-main/masking/masker.ts'
import { suggestChoices } from '../../../src-main/shared/name-choices.ts'
import { SliceAnonymizer } from '../../../src-main/transfer/slices/anonymize/slice-anonymizer.ts'
import { recordOf, rulesOf, secret, surveyUnreviewed, topicOf } from './masked.ts'

/** Returns the names that start ticked. The headers are in another topic than the value. */
function listTicked(value: object, headers: readonly string[] = [], keep: readonly string[] = []): string[] {
  const masking = { ...rulesOf(['anonymize']), answers: [{ topic: 'shifts', keep, replace: [], maps: [] }] }
  const shifts = surveyUnreviewed(topicOf('shifts', 1, [recordOf(JSON.stringify(value))]), masking)
  const audit = surveyUnreviewed(topicOf('audit', 1, []), masking)
  const anonymizer = new SliceAnonymizer(secret, { groups: [], areNamed: false })
  for (const name of headers) anonymizer.keepsHeaderName(audit.tree, name)
  const topics = new Masker({ masking, secret, surveys: [shifts, audit] }).listNames()
  return topics.flatMap(({ groups }) => [...suggestChoices(groups).kept]).sort()
}

it.for(['cust_88231', 'ada.lovelace', 'ada@shop.example', '3f2b8c1e-9d4a-4c7b-a1e2-5f6a7b8c9d0e'])(
  'unticks the siblings of %s, but not the names around or inside them',
  key =>
    expect(listTicked({ rota: 1, hours: { mkowalczyk: { overtime: 1 }, [key]: {} } })).toEqual(['hours', 'overtime', 'rota']),
)

it('leaves the siblings of a confirmed field ticked', () => {
  expect(listTicked({ rota: 1, form1040: 1 }, [], ['form1040'])).toEqual(['form1040', 'rota'])
})

it('unticks a header that contains such a name, but not the other headers', () => {
  const headers = ['seen-by-mkowalczyk', 'seenByAda', 'x-MKowalczyk', 'radar', 'shard-4711']
  expect(listTicked({ hours: { mkowalczyk: 1, ada: 1, cust_88231: 1 } }, headers)).toEqual(['hours', 'radar'])
})
