import { expect, it } from 'vitest'
import { isValidRange, rangeContains } from '../../../../broker-core/kafka/model/address-range.ts'

const [first, second, last, outside] = ['10.0.0.0', '10.0.0.1', '10.255.255.255', '11.0.0.0']
const [loopback, documented, zoned] = ['0:0:0:0:0:0:0:1', '2001:db8:0:0:0:0:0:5', 'fe80:0:0:0:0:0:0:1%1']
const addresses = [first, second, last, outside, loopback, documented, zoned]

// Both tables are the answers of Apache Kafka 4.4.0.
it.each([
  ['10.0.0.0/8', [first, second, last]],
  ['10.1.2.3/8', [first, second, last]],
  ['010.0.0.0/8', [first, second, last]],
  ['10.0.0.0/0', [first, second, last, outside]],
  ['10.0.0.1/32', [second]],
  ['10.0.0.0/31', [first, second]],
  ['::/0', [loopback, documented, zoned]],
  ['::1/128', [loopback]],
  ['[::1]/128', [loopback]],
  ['2001:DB8::1/32', [documented]],
  ['fe80::%1/64', [zoned]],
  ['::10.0.0.0/104', []],
])('SEC-10: %s contains %j', (range, contained) => {
  expect(isValidRange(range)).toBe(true)
  expect(addresses.filter(address => rangeContains(range, address))).toEqual(contained)
})

it.each([
  '10.0.0.0/33',
  '10.0.0/8',
  '300.0.0.0/8',
  '10.0.0.0/',
  '/8',
  '10.0.0.0/-1',
  '10.0.0.0/8/8',
  ' 10.0.0.0/8',
  '::1/129',
  '::ffff:10.0.0.0/104',
  '::ffff:a00:0/104',
  '1::2::3/64',
  '1:2:3/64',
])('SEC-10: "%s" is malformed, and contains nothing', range => {
  expect(isValidRange(range)).toBe(false)
  expect(addresses.filter(address => rangeContains(range, address))).toEqual([])
})

it('a range contains another only as a whole', () => {
  expect([rangeContains('10.0.0.0/8', '10.1.0.0/16'), rangeContains('10.0.0.0/16', '10.0.0.0/8')]).toEqual([true, false])
})
