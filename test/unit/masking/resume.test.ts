import { expect, it } from 'vitest'
import { Masker } from '../../../src-main/masking/masker.ts'
import { maskAll, maskerOf, recordOf, rulesOf, type SampledTopic, secret, surveyOf, topicOf } from './masked.ts'

const rules = rulesOf(['value.customerId', 'value.buyerId'])

/** The orders refer to the customers if both start at the same number. */
function createTopics(firstBuyer: number): SampledTopic[] {
  const createRecords = (field: string, first: number) =>
    Array.from({ length: 8 }, (_, index) => recordOf(JSON.stringify({ [field]: `customer-${first + index * 977}` })))
  return [
    topicOf('customers', 1, createRecords('customerId', 48_151_623)),
    topicOf('orders', 1, createRecords('buyerId', firstBuyer)),
  ]
}

// Numbers below a million would make each masker shuffle a table of all such numbers.
const joined = createTopics(48_151_623)
const unrelated = createTopics(90_000_001)

it.each([
  ['keeps a join that its own survey does not show', joined, unrelated],
  ['adds no join that only its own survey shows', unrelated, joined],
])('a resumed run %s', (_, before, after) => {
  const maskJoined = (masker: Masker) => joined.map(topic => maskAll(masker, topic))
  const interrupted = maskerOf(rules, before)
  const surveys = after.map(topic => surveyOf(topic, rules))
  const resumed = new Masker({ masking: rules, secret, surveys, earlier: interrupted.state() })
  expect(maskJoined(resumed)).toEqual(maskJoined(interrupted))
  expect(resumed.state()).toEqual(interrupted.state())
  expect(maskJoined(maskerOf(rules, after))).not.toEqual(maskJoined(interrupted))
})
