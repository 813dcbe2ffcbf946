import { describe, expect, it } from 'vitest'
import { recordingNames } from './application.ts'
import { brokenApplications } from './broken.ts'
import { healthyApplications } from './healthy.ts'
import { acceptedOutcomes, describeSighting, findContradictions, findProblems, judge } from './judge.ts'
import { readRecording, storedRecordings } from './recording.ts'
import { replay } from './replay/replay.ts'

const replayStored = (name: string) => replay(readRecording(storedRecordings, name))

describe('a healthy application never has a problem', () => {
  it.each(healthyApplications.flatMap(recordingNames))('%s', async name => {
    expect(findProblems(await replayStored(name))).toEqual([])
  })
})

describe('the top finding states the cause of a broken application', () => {
  it.each(brokenApplications)('$name', async application => {
    const result = await replayStored(application.name)

    const details = [application.cause, ...result.sightings.map(describeSighting)].join('\n')
    expect(acceptedOutcomes(application), details).toContain(judge(application, result, 'last'))
    expect(acceptedOutcomes(application), `With a single call. ${details}`).toContain(judge(application, result, 'single'))
    expect(findContradictions(result), 'Green histories of records that a problem names').toEqual([])
  })
})
