import { describe, expect, it } from 'vitest'
import { bulk } from '../helpers/project/bulk.ts'
import { episodes, quietRestarts } from './episodes.ts'
import { readRecording, storedRecordings } from './recording.ts'
import { replayTimeline } from './replay/timeline.ts'
import { describeTimeline, judgeIncident, judgeQuiet } from './timeline-judge.ts'
import { incidents, quietApplications } from './timelines.ts'

const quickNames = ['quiet-sink', 'slow-batches-java', 'kafkajs-retries-forever']
const isInTier = ({ name }: { readonly name: string }) => bulk(quickNames.includes(name), true)

const replayStored = (name: string) => replayTimeline(readRecording(storedRecordings, name))

describe('a healthy application with default settings never gets a warning', () => {
  it.each([...quietApplications, ...quietRestarts].filter(isInTier))('$name', async ({ name }) => {
    expect(judgeQuiet(await replayStored(name)).violations).toEqual([])
  })
})

describe('the Overview names the cause from the first evidence until recovery', () => {
  it.each([...incidents, ...episodes].filter(isInTier))('$name', async incident => {
    const timeline = await replayStored(incident.name)

    expect(judgeIncident(incident, timeline).violations, [incident.cause, ...describeTimeline(timeline)].join('\n')).toEqual([])
  })
})
