import { copyFileSync, writeFileSync } from 'node:fs'
import { join } from 'node:path'
import { expect, it, onTestFinished } from 'vitest'
import { comparedSettings, imageFixture } from '../../helpers/clusters/image/deployments.ts'
import { newDataFolder, removeDataFolder } from '../../helpers/app/serve-process.ts'
import { compileJava, kafkaToolsMissing } from '../../helpers/clients/kafka-jars.mjs'

it("the recorded properties of the image are those that Kafka's KafkaDockerWrapper derives", async context => {
  const missing = kafkaToolsMissing()
  if (missing !== undefined) context.skip(missing)
  const folder = newDataFolder()
  onTestFinished(() => removeDataFolder(folder))
  copyFileSync(imageFixture('apache-defaults.properties'), join(folder, 'server.properties'))
  writeFileSync(join(folder, 'services.json'), JSON.stringify(comparedSettings))
  const program = compileJava(join(import.meta.dirname, 'image', 'DockerWrapper.java'), 'DockerWrapper', '4.4.0')
  onTestFinished(program.remove)
  const wrapper = program.start(folder)
  await wrapper.until('the properties', lines => lines.some(line => line.startsWith('{')))
  await wrapper.end()
  const derived: unknown = JSON.parse(wrapper.lines.find(line => line.startsWith('{')) ?? '')
  await expect(`${JSON.stringify(derived, undefined, 1)}\n`).toMatchFileSnapshot(imageFixture('kafka-wrapper.json'))
})
