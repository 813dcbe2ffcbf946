import { describe, expect, it } from 'vitest'
import { maskingState, type Masking } from '../../../src-main/contract/masking.ts'
import { Masker } from '../../../src-main/masking/masker.ts'
import { javaHash, maskAll, maskerOf, recordOf, rulesOf, secret, surveyOf, textOf, topicOf } from './masked.ts'

const anonymize = rulesOf(['anonymize'])
const olderFile: Masking = { ...anonymize, version: 3 }

describe('auto-increment ids', () => {
  const ids = Array.from({ length: 60 }, (_, index) => index + 1)
  const references = ids.map(id => ((id * 7) % 40) + 1)

  /** Masks a topic of parents, and carts that refer to them. The templates have `#` for the id. */
  function mask(name: string, parent: string, cart: string, rules = anonymize) {
    const fill = (template: string) => (id: number) => recordOf(template.replace('#', String(id)))
    const topics = [topicOf(name, 1, ids.map(fill(parent))), topicOf('carts', 1, references.map(fill(cart)))]
    const masker = maskerOf(rules, topics)
    const [parents = [], carts = []] = topics.map(topic => maskAll(masker, topic).map(it => textOf(it.value)?.match(/\d+/)?.[0]))
    const joinedCount = references.filter((id, index) => carts[index] === parents[id - 1]).length
    return {
      parents,
      joinedCount,
      warnings: masker
        .summarize()
        .reports.flatMap(it => it.warnings)
        .join(),
    }
  }

  it.for([
    ['products', '{"id":#}', '{"productId":#}'],
    ['products', '{"id":#}', '{"PRODUCTID":"#"}'],
    ['products', '{"id":#}', '{"product":#}'],
    ['products', '{"id":#}', '{"productIds":[#]}'],
    ['products', '{"_id":#}', '{"items":[{"product":{"id":#}}]}'],
    ['products', '{"product":{"id":#}}', '{"productId":#}'],
    ['product-events.v1', '{"id":#}', '{"gift_product_id":#}'],
    ['db.public.categories', '{"after":{"id":#}}', '{"after":{"category_id":#}}'],
    ['addresses', '{"id":#}', '{"addressId":#}'],
    ['order_items', '{"id":#}', '{"orderItemId":#}'],
    ['invoices', '{"number":#}', '{"invoiceNumber":#}'],
  ] as const)('of %s in %s join %s', ([name, parent, cart]) => {
    const { parents, joinedCount, warnings } = mask(name, parent, cart)
    expect(joinedCount).toBe(references.length)
    expect(new Set(parents).size).toBe(ids.length)
    expect(parents).not.toEqual(ids.map(String))
    expect(warnings).not.toContain('different pseudonyms')
  })

  it.for([
    ['products', '{"id":#}', '{"id":#}'],
    ['products', '{"id":#}', '{"productCount":#}'],
    ['products', '{"seller":{"id":#}}', '{"productId":#}'],
    ['order-items', '{"id":#,"orderId":500}', '{"orderId":#}'],
    ['ratings', '{"id":#,"rating":500}', '{"rating":#}'],
    ['pins', '{"id":#}', '{"pin":#}'],
  ] as const)('of %s in %s do not reveal %s', ([name, parent, cart]) => {
    expect(mask(name, parent, cart).joinedCount).toBeLessThan(15)
  })

  it('stay apart with an older rules file, and are reported', () => {
    const { joinedCount, warnings } = mask('products', '{"id":#}', '{"productId":#}', olderFile)
    expect(joinedCount).toBeLessThan(15)
    expect(warnings).toContain('different pseudonyms')
  })
})

describe('spellings of an email address', () => {
  const spellings = ['ada@shop.example', 'Ada@shop.example', 'ADA@SHOP.EXAMPLE', 'ada@Shop.example']
  const users = topicOf(
    'users',
    6,
    spellings.map(key => recordOf('{}', key)),
  )
  const maskKeys = (masker: Masker) => maskAll(masker, users).map(it => textOf(it.key) ?? '')
  const countAddresses = (keys: readonly string[]) => new Set(keys.map(key => key.toLowerCase())).size

  it('differ only in case, and remain different keys in their partitions', () => {
    const keys = maskKeys(maskerOf(anonymize, [users]))
    expect([countAddresses(keys), new Set(keys).size]).toEqual([1, spellings.length])
    expect(keys.map(key => javaHash(Buffer.from(key)) % 6)).toEqual(users.sample.map(it => it.partition))
    for (const key of keys) expect(key).toMatch(/^[A-Za-z]{15}@example\.invalid$/)
  })

  it('stay unrelated with an older rules file, which agrees on lower case', () => {
    const keys = maskKeys(maskerOf(olderFile, [users]))
    expect(countAddresses(keys)).toBe(spellings.length)
    expect(keys[0]).toBe(maskKeys(maskerOf(anonymize, [users]))[0])
  })

  it.for([anonymize, olderFile])('keep their pseudonyms in a resumed copy of version $version', rules => {
    const interrupted = maskerOf(rules, [users])
    const earlier = maskingState.parse(interrupted.state())
    const resumed = new Masker({ masking: anonymize, secret, surveys: [surveyOf(users, anonymize)], earlier })
    expect(maskKeys(resumed)).toEqual(maskKeys(interrupted))
    expect(resumed.state()).toEqual(earlier)
  })
})
