import { describe, expect, it } from 'vitest'
import { bulk } from '../helpers/project/bulk.ts'
import { recordingNames } from './application.ts'
import { brokenApplications } from './broken.ts'
import { healthyApplications } from './healthy.ts'
import { acceptedOutcomes, describeSighting, findContradictions, findProblems, judge } from './judge.ts'
import { readRecording, storedRecordings } from './recording.ts'
import { replay } from './replay/replay.ts'

/** The shortest healthy recording, and one mistake each in commits, partitioning, transactions and topics. */
const quickNames = ['kafka-go', 'commits-last-offset', 'different-partitioners', 'transaction-times-out', 'missing-topic']
const isInTier = ({ name }: { readonly name: string }) => bulk(quickNames.includes(name), true)

const replayStored = (name: string) => replay(readRecording(storedRecordings, name))

describe('a healthy application never has a problem', () => {
  it.each(healthyApplications.filter(isInTier).flatMap(recordingNames))('%s', async name => {
    expect(findProblems(await replayStored(name))).toEqual([])
  })
})

describe('the top finding states the cause of a broken application', () => {
  it.each(brokenApplications.filter(isInTier))('$name', async application => {
    const result = await replayStored(application.name)

    const details = [application.cause, ...result.sightings.map(describeSighting)].join('\n')
    expect(acceptedOutcomes(application), details).toContain(judge(application, result, 'last'))
    expect(acceptedOutcomes(application), `With a single call. ${details}`).toContain(judge(application, result, 'single'))
    expect(findContradictions(result), 'Green histories of records that a problem names').toEqual([])
  })
})
