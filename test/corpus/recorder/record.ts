import { mkdtempSync, rmSync, writeFileSync } from 'node:fs'
import { homedir, hostname, tmpdir } from 'node:os'
import { join } from 'node:path'
import { mapConcurrently } from '../../../src-main/base/scheduling/async.ts'
import { projectFolder } from '../../helpers/project/source-files.ts'
import { type Application, recordingNames } from '../application.ts'
import { compressRecording, fromHex, type Recording, recordingPath } from '../recording.ts'
import { installPrograms, type Programs } from './programs.ts'
import { startRecordedBroker } from './recorded-broker.ts'
import { Session } from './session.ts'

/** Applications mostly wait. More at a time could starve one into a session timeout. */
const concurrency = { jvm: 2, other: 8 }
const pollGapMsMax = 9_000

/** Records the applications into a folder. Returns false if one did not behave as its script expects. */
export async function recordApplications(applications: readonly Application[], folder: string): Promise<boolean> {
  const workFolder = mkdtempSync(join(tmpdir(), 'brokerbench-corpus-'))
  let isComplete = true
  try {
    const programs = await installPrograms(workFolder)
    const record = async (application: Application) => {
      try {
        await recordApplication(application, programs, workFolder, folder)
        process.stdout.write(`Recorded ${application.name}\n`)
      } catch (error) {
        isComplete = false
        process.stdout.write(`Could not record ${application.name}: ${String(error)}\n`)
      }
    }
    const jvm = applications.filter(it => it.needsJvm)
    const others = applications.filter(it => !it.needsJvm)
    await Promise.all([mapConcurrently(jvm, concurrency.jvm, record), mapConcurrently(others, concurrency.other, record)])
    return isComplete
  } finally {
    rmSync(workFolder, { recursive: true, force: true })
  }
}

async function recordApplication(
  application: Application,
  programs: Programs,
  workFolder: string,
  folder: string,
): Promise<void> {
  const names = recordingNames(application)
  const brokers = await Promise.all(names.map(() => startRecordedBroker()))
  const session = new Session(programs, mkdtempSync(join(workFolder, 'session-')), brokers)
  try {
    await session.broker.createTopic('orders', application.orderConfigs)
    await application.run(session)
    const recordings = await Promise.all(brokers.map(broker => broker.finish()))
    for (const [index, recording] of recordings.entries()) {
      checkAnonymous(recording)
      checkPolls(recording)
      writeFileSync(recordingPath(folder, names[index] ?? ''), await compressRecording(recording))
    }
  } finally {
    await session.close()
    await Promise.all(brokers.map(broker => broker.close()))
  }
}

/** A starved broker distorts the timing of everything that it records. */
function checkPolls(recording: Recording): void {
  let gapMs = 0
  for (const [delayMs, [kind]] of recording.slice(1)) {
    gapMs += delayMs
    if (gapMs > pollGapMsMax)
      throw new Error(`The broker was not polled for ${gapMs} ms. Record it again on a less busy machine.`)
    if (kind === 'poll') gapMs = 0
  }
}

/** Recordings are checked in, so they must not describe the machine. A very short name would match by chance. */
function checkAnonymous(recording: Recording): void {
  const names = [hostname(), `@${hostname()} `, `${homedir()}/`, `${tmpdir()}/`, projectFolder].filter(it => it.length >= 4)
  for (const [, event] of recording) {
    const last = event.at(-1)
    const bytes = Buffer.from(typeof last === 'string' ? fromHex(last) : [])
    const found = names.find(name => name !== 'localhost' && bytes.includes(name))
    if (found !== undefined) throw new Error(`The recording contains "${found}". Set the option that the library takes it from.`)
  }
}
