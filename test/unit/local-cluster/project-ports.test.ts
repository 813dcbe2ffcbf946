import { expect, it } from 'vitest'
import { chooseProjectPorts, type ProjectPortRequest } from '../../../src-main/local-cluster/project-ports.ts'

const newProject: ProjectPortRequest = {
  host: '127.0.0.1',
  brokerCount: 1,
  port: undefined,
  services: { registry: 'automatic', ui: 'automatic' },
  lastBrokerPorts: [],
  lastServicePorts: undefined,
}
const second = { lastBrokerPorts: [9192], lastServicePorts: { registry: 8181, ui: 9180 } }
const movedServices = { lastBrokerPorts: [9092], lastServicePorts: { registry: 8082, ui: 9081 } }

const choose = (request: Partial<ProjectPortRequest>, taken: readonly number[]) =>
  chooseProjectPorts({ ...newProject, ...request }, (_host, port) => Promise.resolve(!taken.includes(port)))

it.each<[string, Partial<ProjectPortRequest>, number[], number[], 'announced' | 'silent']>([
  ['a new project gets the defaults', {}, [], [9092, 8081, 9080], 'silent'],
  ['a taken broker port moves all', { brokerCount: 2 }, [9093], [9192, 9193, 8181, 9180], 'announced'],
  ['a taken registry port moves alone', {}, [8081], [9092, 8082, 9080], 'announced'],
  ['a block must be free as a whole', {}, [9092, 8181, 9280], [9392, 8381, 9380], 'announced'],
  ['a taken workbench port moves alone', {}, [9080], [9092, 8081, 9081], 'announced'],
  [
    'the workbench skips the brokers',
    { lastServicePorts: { registry: 8081, ui: 9091 } },
    [9091],
    [9092, 8081, 9093],
    'announced',
  ],
  ['a moved project stays when the defaults are free', second, [], [9192, 8181, 9180], 'announced'],
  ['a moved project never returns to the defaults', second, [9192], [9292, 8281, 9280], 'announced'],
  ['unused ports are ignored', { services: { registry: undefined, ui: undefined } }, [8081, 9080], [9092, 8081, 9080], 'silent'],
  ['chosen broker ports are left to the caller', { ...second, port: 9192 }, [9192], [8181, 9180], 'announced'],
  ['any broker ports keep the services', { ...second, port: 0 }, [], [8181, 9180], 'announced'],
  ['a newly chosen port brings the defaults back', { ...second, port: 9092 }, [], [8081, 9080], 'announced'],
  ['0.5.0 on the defaults', { lastBrokerPorts: [9092] }, [], [9092, 8081, 9080], 'silent'],
  ['0.5.0 on moved ports leaves 8081 free', { lastBrokerPorts: [9093] }, [], [9093, 8082, 9080], 'announced'],
  ['0.5.0 on a declared port', { lastBrokerPorts: [9093], port: 9093 }, [], [8081, 9080], 'silent'],
  ['0.5.0 on a distant port', { lastBrokerPorts: [9101] }, [], [9101, 8081, 9080], 'announced'],
  ['a registry stays in its block', second, [8181], [9192, 8182, 9180], 'announced'],
  ['both services move alone', {}, [8081, 9080], [9092, 8082, 9081], 'announced'],
  [
    'a registry avoids a chosen workbench port',
    { services: { registry: 'automatic', ui: 8082 } },
    [8081],
    [9092, 8083, 9080],
    'announced',
  ],
  ['a moved registry leaves 8081 to the project that has it', { ...movedServices, port: 9092 }, [], [8082, 9081], 'announced'],
  [
    'choosing the defaults undoes a move',
    { ...movedServices, services: { registry: 8081, ui: 9080 } },
    [],
    [9092, 8081, 9080],
    'silent',
  ],
  ['choosing other ports does not', { ...movedServices, services: { registry: 0, ui: 7000 } }, [], [9092, 8082, 9081], 'silent'],
  [
    'an added broker may have any port',
    { brokerCount: 2, lastBrokerPorts: [9092, 9095] },
    [],
    [9092, 9095, 8081, 9080],
    'silent',
  ],
])('%s', async (_name, request, taken, ports, announcement) => {
  const { brokers, registry, ui, warning } = await choose(request, taken)
  expect([[...brokers, registry, ui], warning === undefined ? 'silent' : 'announced']).toEqual([ports, announcement])
})

it('names the cause, each port that is in use and has moved, and the fix', async () => {
  expect((await choose({ services: { registry: 'automatic', ui: undefined } }, [9092])).warning).toBe(
    'port 9092 is in use by another program, so from now on this project uses 9192 instead of 9092 for the brokers; ' +
      '8181 instead of 8081 for the schema registry. To return to the defaults, run brokerbench down, then: brokerbench up --port 9092 --registry-port 8081',
  )
})

it('names several ports that are in use', async () => {
  expect((await choose({}, [8081, 9080])).warning).toMatch(/^ports 8081, 9080 are in use/)
})

it('names the ports that are not the defaults at every later start', async () => {
  expect((await choose(movedServices, [])).warning).toBe(
    'this project uses 8082 instead of 8081 for the schema registry; 9081 instead of 9080 for the workbench. ' +
      'To return to the defaults, run brokerbench down, then: brokerbench up --registry-port 8081 --ui-port 9080',
  )
})

it('fails with advice if no block is free', async () => {
  await expect(chooseProjectPorts(newProject, () => Promise.resolve(false))).rejects.toThrow('set port, registryPort and uiPort')
})
