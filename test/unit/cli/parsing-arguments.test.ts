import { describe, expect, it } from 'vitest'
import { closest } from '../../../broker-core/kafka/base/closest-name.ts'
import { rejoinSplitWords } from '../../../src-main/cli/own/completion.ts'
import { parseConfigPairs, parseEntities } from '../../../src-main/cli/kafka/configs/config-entities.ts'
import { flag, parseArguments, optionalText, text, repeatableOption, integer } from '../../../src-main/cli/shell/options.ts'
import { partitionPattern } from '../../../src-main/cli/kafka/topics/get-offsets.ts'

const options = {
  list: flag(''),
  topic: text('', ''),
  property: repeatableOption('', ''),
  state: optionalText('', ''),
  partitions: integer('', ''),
  props: { ...repeatableOption('', ''), takesMany: true },
}
const given = (line: string) => parseArguments(line.split(' '), options).given

describe('the arguments of a command line', () => {
  it.each([
    ['--list --topic orders', { list: true, topic: 'orders' }],
    ['--topic=orders', { topic: 'orders' }],
    ['-topic orders', { topic: 'orders' }],
    ['--property a=1 --property b=2', { property: ['a=1', 'b=2'] }],
    ['--state --list', { state: '', list: true }],
    ['--state Empty', { state: 'Empty' }],
    ['--partitions -3', { partitions: -3 }],
    ['--topic --list', { topic: '--list', list: false }],
    ['--props a=1 b=2 --list', { props: ['a=1', 'b=2'], list: true }],
  ])('%s', (line, expected) => expect(given(line)).toMatchObject(expected))

  it.each([
    ['--topics x', /did you mean --topic\?/],
    ['--topic', /requires an argument/],
    ['--topic a --topic b', /multiple arguments/],
    ['--partitions many', /not a whole number/],
    ['--list=yes', /takes no value/],
  ])('rejects %s', (line, message) => expect(() => given(line)).toThrow(message))

  it('names the replacement of removed options', () => {
    expect(() => parseArguments(['--zookeeper', 'x'], options, { zookeeper: 'is gone' })).toThrow('--zookeeper is gone')
  })

  it('suggests the word that was meant', () => {
    expect(closest('topcis', ['topics', 'configs'])).toBe('topics')
    expect(closest('bootstrap-sever', ['bootstrap-server', 'broker'])).toBe('bootstrap-server')
    expect(closest('xyz', ['topics', 'configs'])).toBeUndefined()
  })

  it('joins addresses that bash split', () => {
    expect(rejoinSplitWords(['topics', '--bootstrap-server', 'localhost', ':', '9092', '--topic', 'o'])).toEqual([
      'topics',
      '--bootstrap-server',
      'localhost:9092',
      '--topic',
      'o',
    ])
  })
})

describe('patterns of partitions', () => {
  it.each([
    ['orders', 'orders', 7, true],
    ['orders', 'orders2', 0, false],
    ['orders:1', 'orders', 1, true],
    ['orders:1', 'orders', 0, false],
    ['orders:1-3', 'orders', 2, true],
    ['orders:1-3', 'orders', 3, false],
    ['or.*:2-', 'orders', 9, true],
    [':-2', 'anything', 1, true],
    [':-2', 'anything', 2, false],
  ])('%s matches %s-%i: %s', (pattern, topic, partition, expected) =>
    expect(partitionPattern(pattern)({ topic, partition })).toBe(expected),
  )
})

describe('entities whose settings are changed', () => {
  it.each([
    ['--entity-type topics --entity-name orders', [{ type: 'topics', name: 'orders' }]],
    ['--topic orders', [{ type: 'topics', name: 'orders' }]],
    ['--entity-type brokers --entity-default', [{ type: 'brokers', name: null }]],
    ['--entity-type topics', [{ type: 'topics', name: undefined }]],
    [
      '--entity-type clients --entity-name app --entity-type users --entity-default',
      [
        { type: 'users', name: null },
        { type: 'clients', name: 'app' },
      ],
    ],
  ])('%s', (line, expected) => expect(parseEntities(line.split(' '))).toEqual(expected))

  it('accepts values with commas in brackets', () => {
    expect(parseConfigPairs('a=1,b=[2,3],c=x=y')).toEqual([
      ['a', '1'],
      ['b', '2,3'],
      ['c', 'x=y'],
    ])
    expect(() => parseConfigPairs('a')).toThrow('key=val')
  })
})
