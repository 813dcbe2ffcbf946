import { describe, expect, it } from 'vitest'
import { checkTopicName } from '../../../../src-renderer/features/topics/create/create-form.ts'

describe('names of new topics', () => {
  it("follow Kafka's rules", () => {
    const errorOf = (name: string) => checkTopicName(name, ['shop.orders', 'a_b']).error
    expect(errorOf('')).toContain('Enter a name')
    expect(errorOf('.')).toContain('cannot be named')
    expect(errorOf('..')).toContain('cannot be named')
    expect(errorOf('...')).toBeUndefined()
    expect(errorOf('x'.repeat(249))).toBeUndefined()
    expect(errorOf('x'.repeat(250))).toContain('this name has 250')
    expect(errorOf('a b')).toContain('A space')
    expect(errorOf('größe')).toContain('“ö”')
    expect(errorOf('😀')).toContain('“😀”')
    expect(errorOf('shop.orders')).toContain('already')
    expect(errorOf('shop_orders')).toContain('“shop.orders”')
    expect(errorOf('a.b')).toContain('“a_b”')
    expect(errorOf('A.b')).toBeUndefined()
  })

  it('cause a warning if they have both dots and underscores', () => {
    expect(checkTopicName('a.b_c', []).warning).toContain('avoid using both')
    expect(checkTopicName('a.b', [])).toEqual({})
  })
})
