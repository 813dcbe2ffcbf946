import { once } from 'node:events'
import { readFileSync, writeFileSync } from 'node:fs'
import { connect } from 'node:net'
import { join } from 'node:path'
import { createInterface } from 'node:readline'
import { expect, it, onTestFinished } from 'vitest'
import { apacheKafkaMissing } from '../../helpers/clusters/apache-kafka.ts'
import { playSignIns, recordedAnswers } from '../../helpers/checks/authentication/play.ts'
import { compileJava } from '../../helpers/clients/kafka-jars.mjs'

/** RECORD_SIGN_IN=1 records the responses again, and prints the reason for each failed start of Kafka. */
const isRecording = process.env['RECORD_SIGN_IN'] !== undefined

const escaped = (text: string): string =>
  text.replace(/[^!-[\]-~]/g, character => `\\u${character.charCodeAt(0).toString(16).padStart(4, '0')}`)

/** See Nodes.java. */
async function startKafka(port: number, properties: Readonly<Record<string, string>>) {
  const file = `${properties['log.dirs']}.properties`
  writeFileSync(
    file,
    Object.entries(properties)
      .map(([name, value]) => `${name}=${escaped(value)}\n`)
      .join(''),
  )
  const socket = connect(port, '127.0.0.1')
  const closed = once(socket, 'close')
  const stop = async () => {
    socket.write('stop\n')
    await closed
  }
  socket.write(`${file}\n`)
  const [answer] = (await Promise.race([once(createInterface(socket), 'line'), closed])) as [unknown]
  if (typeof answer !== 'string') throw new Error('the JVM has ended')
  if (answer === 'started') return stop
  if (isRecording) process.stdout.write(`${answer}\n`)
  await stop()
  return undefined
}

it('Apache Kafka gives the recorded responses to authenticating clients', { timeout: 900_000 }, async context => {
  const missing = apacheKafkaMissing()
  if (missing !== undefined) context.skip(missing)
  const program = compileJava(join(import.meta.dirname, 'sign-in', 'Nodes.java'), 'Nodes', '4.4.0')
  const nodes = program.start()
  onTestFinished(() => nodes.end().then(program.remove))
  const portLine = (lines: string[]) => lines.find(line => /^\d+$/.test(line))
  await nodes.until('the JVM listens', lines => portLine(lines) !== undefined)
  const answers = await playSignIns(properties => startKafka(Number(portLine(nodes.lines)), properties))
  if (isRecording) writeFileSync(recordedAnswers, `${JSON.stringify(answers, null, 1)}\n`)
  expect(answers).toEqual(JSON.parse(readFileSync(recordedAnswers, 'utf8')))
})
