// A large cluster has too many groups and topics to read them all in each poll. So they take turns in the background, in *batches*: sets
// of groups and topics whose offsets are read together. This file has the loop that reads one batch after another, until none is due.
// Each poll of the cluster starts the loop again, and publishes what the batches have read.
import { pauseUnlessAborted, type Time } from '../../base/scheduling/time.ts'
import { createTimeSlicer } from '../../base/scheduling/time-slicer.ts'
import type { TrackedGroups } from '../groups/tracked-groups.ts'
import type { Batch } from './batch-builder.ts'
import type { BatchReader, SampledBatch } from './batch-reader.ts'
import { runWithIdleTimeout } from './idle-timeout.ts'
import type { Probe } from './probe.ts'
import type { Schedule } from './schedule.ts'

/** A batch is aborted if almost no bytes are transferred for this long. */
const idleTimeoutMs = 60_000
/** After a batch, the sampler's listeners are notified of this many groups at a time. */
const groupsPerSlice = 50

interface BackgroundSources extends Time {
  /** Sends the requests. */
  readonly probe: Probe
  readonly schedule: Schedule
  readonly batchReader: BatchReader
  readonly groups: TrackedGroups
  /** Aborts when polling ends for good. */
  readonly stopped: AbortSignal
  readonly hasLastPollFailed: () => boolean
  /** Reports the new samples of at most `groupsMax` groups to the sampler's listeners, which reduces `groups.unreportedGroupCount`. */
  readonly notifyListeners: (groupsMax: number) => void
}

export class BackgroundBatches {
  readonly #sources: BackgroundSources
  #isRunning = false

  constructor(sources: BackgroundSources) {
    this.#sources = sources
  }

  startUnlessRunning(): void {
    if (this.#isRunning) return
    this.#isRunning = true
    void this.#readDueBatches().finally(() => (this.#isRunning = false))
  }

  async #readDueBatches(): Promise<void> {
    const { schedule, clock, timers, stopped, hasLastPollFailed } = this.#sources
    while (!stopped.aborted && !hasLastPollFailed()) {
      const batch = schedule.planBackgroundBatch()
      if (batch === undefined) return
      const startMs = clock.monotonicMs()
      const result = await this.#read(batch).catch(() => undefined)
      // A failure needs no report, because the polls notice if the cluster is unreachable. The batch is planned again after the next poll.
      if (result === undefined) return
      await this.#notifyInSlices()
      // Pausing for half as long as the batch took leaves a third of the bandwidth and of the CPU time to the user.
      await pauseUnlessAborted(timers, (clock.monotonicMs() - startMs) / 2, stopped)
    }
  }

  #read(batch: Batch): Promise<SampledBatch> {
    const { probe, batchReader, timers, stopped } = this.#sources
    const timeout = { timers, timeoutMs: idleTimeoutMs, countBytes: () => probe.transferredBytes() }
    return runWithIdleTimeout(timeout, stopped, signal =>
      batchReader.read(batch, { probe: probe.inBackground, signal, isBackground: true }),
    )
  }

  /** The listeners do work for each partition, so notifying them of a whole batch at once would block the process. */
  async #notifyInSlices(): Promise<void> {
    const { groups, stopped, notifyListeners } = this.#sources
    const pauseIfDue = createTimeSlicer(this.#sources)
    while (groups.unreportedGroupCount > 0 && !stopped.aborted) {
      await pauseIfDue()
      notifyListeners(groupsPerSlice)
    }
  }
}
