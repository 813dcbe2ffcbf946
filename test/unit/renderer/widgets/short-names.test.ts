import { expect, it } from 'vitest'
import { compareNames, shortenToFit } from '../../../../src-renderer/widgets/display/short-names.ts'

const shorten = (names: readonly string[], length: number) =>
  [...compareNames(names).values()].map(name => shortenToFit(name, text => text.length <= length))

it('leaves a name that fits alone', () => {
  expect(shorten(['orders', 'orders.v2', ''], 9)).toEqual(['orders', 'orders.v2', ''])
})

it('keeps both ends of a long name', () => {
  const names = ['v1', 'v2'].map(version => `com.acme.payments.eu.settlement.instructions.created.${version}`)
  expect(shorten(names, 32)).toEqual(['com.acme…instructions.created.v1', 'com.acme…instructions.created.v2'])
})

const regionalNames = ['account', 'address'].flatMap(entity =>
  ['service', 'sync'].flatMap(role =>
    ['ca-central', 'us-east', 'us-east-2', 'us-west'].map(region => `billing-${entity}-${role}-${region}`),
  ),
)

it.each([24, 26, 28, 30])('cuts a name at neither end while %i characters fit', length => {
  expect(shorten(regionalNames, length).filter(name => !/^bil.*[^…]$/.test(name))).toEqual([])
})

// A badge leaves room for about 18 characters, and a narrow sidebar for 14.
it.each([14, 16, 18, 20, 22])('keeps what a name adds to another in %i characters', length => {
  const shortened = shorten(regionalNames, length)
  expect(shortened.map(name => name.endsWith('2'))).toEqual(regionalNames.map(name => name.endsWith('2')))
  if (length >= 18) expect(new Set(shortened).size).toBe(regionalNames.length)
})

it.each([
  [
    'in the middle and at the end',
    ['eu', 'us'].flatMap(it => [1, 2].map(v => `com.acme.payments.${it}.settlement.created.v${v}`)),
  ],
  ['in a number', [3, 7].map(it => `KSTREAM-AGGREGATE-STATE-STORE-000000000${it}-changelog`)],
  [
    'in more long words than fit',
    ['billing', 'catalog'].flatMap(a =>
      ['account', 'address'].flatMap(b => ['aggregator', 'projector'].map(c => `${a}-${b}-${c}`)),
    ),
  ],
  ['in camelCase', ['Created', 'Deleted'].map(it => `customerAccountAddress${it}NotificationEvents`)],
  ['inside a hash', ['a', 'b'].map(it => `${'0'.repeat(30)}${it}${'0'.repeat(30)}`)],
  ['by a suffix', ['', '-dlt', '-retry'].map(it => `com.acme.payments.settlement.created${it}`)],
])('tells names apart that differ %s', (_, names) => {
  const shortened = shorten(names, 22)
  expect(new Set(shortened).size).toBe(names.length)
  expect(shortened.filter(name => name.length > 22)).toEqual([])
})
