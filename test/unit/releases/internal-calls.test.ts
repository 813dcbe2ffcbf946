import { expect, it } from 'vitest'
import { call, noInput, stream, type Operation } from '../../../src-main/contract/calls/common.ts'
import { contract } from '../../../src-main/contract/contract.ts'
import { releases } from '../../helpers/releases/frozen.ts'
import { contractInputs } from '../../helpers/releases/interfaces.ts'

const frozen = new Set(releases().flatMap(release => Object.keys(release.contract)))
const listOperations = (matches: (operation: Operation) => boolean): string[] =>
  Object.entries<Operation>(contract).flatMap(([name, operation]) => (matches(operation) ? [`${operation.kind} ${name}`] : []))

it('a release freezes no internal operation', () => {
  const inputs = contractInputs({
    'page.export': call()(noInput, { writes: false, transports: ['ui', 'cli'] }),
    'page.read': call()(noInput, { writes: false, internal: true }),
    'page.watch': stream()(noInput, { writes: false, internal: true }),
  })
  expect(Object.keys(inputs)).toEqual(['call page.export'])
})

it('a release freezes an operation without its internal fields', () => {
  const inputs = contractInputs(contract)
  for (const name of ['call records.open', 'stream records.scan', 'stream records.tail']) {
    expect(inputs[name]?.properties).toHaveProperty('topic')
    expect(inputs[name]?.properties).not.toHaveProperty('outlines')
  }
})

it('an internal operation is not exposed to other programs', () => {
  expect(call()(noInput, { writes: false, internal: true }).transports).toEqual(['ui'])
  // @ts-expect-error -- other clients would rely on it.
  call()(noInput, { writes: false, internal: true, transports: ['ui', 'http'] })
})

it('no frozen operation has become internal', () => {
  expect(listOperations(it => it.internal === true).filter(name => frozen.has(name))).toEqual([])
})

it('every new operation that only the UI and the commands use is internal', () => {
  const unmarked = listOperations(
    ({ internal, transports }) => !internal && transports.every(it => it !== 'library' && it !== 'http'),
  )
  expect(
    unmarked.filter(name => !frozen.has(name)),
    'Declare these with `internal: true`',
  ).toEqual([])
})
