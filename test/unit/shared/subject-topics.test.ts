import { expect, it } from 'vitest'
import { topicOfSubject } from '../../../src-main/shared/subject-topics.ts'

const topics = new Set(['orders', 'orders-eu', 'shop.events', 'a-value'])
const found = (subject: string) => {
  const use = topicOfSubject(subject, name => topics.has(name))
  return use === undefined ? 'none' : `${use.topic} ${use.part}`
}

it.each([
  ['orders-value', 'orders value'],
  ['orders-key', 'orders key'],
  ['orders-eu-value', 'orders-eu value'],
  [':.shop:orders-value', 'orders value'],
  ['orders-shop.Order', 'orders null'],
  ['orders-eu-shop.Order', 'orders-eu null'],
  ['shop.events-Login', 'shop.events null'],
  ['a-value-value', 'a-value value'],
  // A topic may be gone, or the subject may be named after the record alone.
  ['gone-value', 'none'],
  ['shop.Order', 'none'],
  ['orders', 'none'],
  ['common/money.proto', 'none'],
])('%s belongs to %s', (subject, topic) => {
  expect(found(subject)).toBe(topic)
})
