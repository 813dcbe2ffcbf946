import { copyFileSync, readFileSync, truncateSync, writeFileSync } from 'node:fs'
import { join } from 'node:path'
import { afterAll, describe, expect, it } from 'vitest'
import { partitionChange } from '../../../../broker-core/broker/controller/metadata-records.ts'
import type { MetadataSection } from '../../../../src-main/contract/views/metadata.ts'
import { openMetadataHistory } from '../../../../src-main/log-files/metadata/metadata-history.ts'
import { listMetadataRecords, describeMetadataState } from '../../../../src-main/log-files/metadata/metadata-state.ts'
import { jsonOf, summarizeRecord } from '../../../../src-main/log-files/metadata/record-descriptions.ts'
import { unpackRecording } from '../../../helpers/data/recorded-directories.ts'

/** Written by Apache Kafka. */
const recording = unpackRecording('kafka')
afterAll(() => recording.remove())
const directory = join(recording.clean, '__cluster_metadata-0')
const logFile = join(directory, `${'0'.repeat(20)}.log`)
const history = openMetadataHistory(directory).read()

const namesIn = (kind: MetadataSection['kind'], before: number | null = null, find = '') =>
  describeMetadataState(history, { before, find })
    .sections.find(section => section.kind === kind)
    ?.items.map(item => item.name)
const everything = listMetadataRecords(history, { before: null, subject: null, count: 500 }).records

describe('the metadata log of Apache Kafka', () => {
  it('yields the topics that a client saw there', () => {
    const seen = Object.keys(recording.observed).map(name => name.replace(/-\d+$/, ''))
    expect(namesIn('topics')).toEqual(expect.arrayContaining([...new Set(seen)]))
    expect(namesIn('topics', null, 'ORDER')).toEqual(['orders'])
  })

  it('has every earlier state: a topic exists from its own record on', () => {
    const created = everything.find(it => it.summary === 'Topic orders created')
    expect(created).toMatchObject({ type: 'TopicRecord', subjects: ['topic orders'] })
    const offset = created?.offset ?? -1
    expect(namesIn('topics', offset)).not.toContain('orders')
    expect(namesIn('topics', offset + 1)).toContain('orders')
    expect(describeMetadataState(history, { before: offset + 1, find: '' }).changed).toEqual(['topic orders'])
    expect(describeMetadataState(history, { before: null, find: '' }).changed).toEqual([])
  })

  it('finds the records that built one part of the state, the newest first', () => {
    const { records, hasEarlier } = listMetadataRecords(history, { before: null, subject: 'topic orders', count: 500 })
    expect(hasEarlier).toBe(false)
    expect(records.at(-1)?.summary).toBe('Topic orders created')
    expect(records).toEqual(everything.filter(it => it.subjects.includes('topic orders')))
    const named = listMetadataRecords(history, { before: null, subject: null, find: 'ORDERS', count: 500 }).records
    expect(named.length).toBeGreaterThanOrEqual(records.length)
    expect(named.every(({ subjects }) => subjects.some(it => it.includes('orders')))).toBe(true)
    expect(listMetadataRecords(history, { before: null, subject: null, count: 1 })).toEqual({
      records: [everything[0]],
      hasEarlier: true,
    })
  })

  it('resumes where it stopped, and starts over when the log was truncated', () => {
    const whole = readFileSync(logFile)
    const copy = `${logFile}.copy`
    copyFileSync(logFile, copy)
    truncateSync(logFile, Math.floor(whole.length / 2))
    const growing = openMetadataHistory(directory)
    const half = growing.read().endOffset
    expect(half).toBeLessThan(history.endOffset)
    writeFileSync(logFile, whole)
    expect(growing.read().records).toEqual(history.records)
    truncateSync(logFile, Math.floor(whole.length / 2))
    expect(growing.read().endOffset).toBe(half)
    writeFileSync(logFile, whole)
  })
})

it('hides passwords in the summary and the JSON of a record', () => {
  const record = { type: 'ConfigRecord', resourceType: 4, resourceName: '1', name: 'ssl.key.password', value: 'hunter2' } as const
  expect(summarizeRecord(record, new Map())).toBe('Broker 1: ssl.key.password=(hidden)')
  expect(summarizeRecord({ ...record, name: 'listener.name.a.ssl.keystore.key' }, new Map())).toMatch(/=\(hidden\)$/)
  expect(jsonOf(record)).not.toContain('hunter2')
})

it('REPL-10: a change without a leader is not called a new leader epoch', () => {
  const change = partitionChange('id', 0)
  const changes = [{ leaderRecoveryState: 0 }, { lastKnownElr: [2] }, {}]
  expect(changes.map(it => summarizeRecord({ ...change, ...it }, new Map([['id', 't']])))).toEqual([
    't-0: leader recovered',
    't-0: last known leaders 2',
    't-0: new partition epoch',
  ])
})
