import { FailureError } from '../../contract/failure.ts'
import type { ExperimentItem } from '../../contract/views/labs.ts'
import type { Handlers } from '../../base/calls/handlers.ts'
import { consumerLabHandlers } from './consumer/consumer-lab.ts'
import { experiments } from './experiments/all-experiments.ts'
import { createLabRoom, type Lab } from './lab-room.ts'
import { createPracticeCluster, type PracticeConnection } from './practice-cluster.ts'
import { producerLabHandlers } from './producer/producer-lab-handlers.ts'

type LabHandlers = Pick<Handlers, Extract<keyof Handlers, `labs.${string}`>>

export interface Labs {
  readonly handlers: LabHandlers
  /** Stops the current run and the practice cluster. */
  close(): Promise<void>
}

/** Handlers for all calls of the labs. `mainFolder` contains the built entry points. */
export function labHandlers(mainFolder: string, connection: PracticeConnection): Labs {
  const cluster = createPracticeCluster(mainFolder, connection)
  const room = createLabRoom(cluster)
  return {
    handlers: {
      'labs.cluster': (_input, { signal }) => {
        room.keepAlive(signal)
        return cluster.view.read(signal)
      },
      ...consumerLabHandlers(room),
      'labs.experiments': async () => experiments.map(({ view }) => view),
      'labs.runExperiment': ({ experiment, variant }, { signal }) =>
        room.run(withConnection(findLab(experiment, variant), connection), signal),
      ...producerLabHandlers(room),
    },
    close: () => room.close(),
  }
}

/** Tells each step on which connection its records can be opened. */
const withConnection = (lab: Lab<ExperimentItem>, connection: PracticeConnection): Lab<ExperimentItem> =>
  async function* (tools) {
    for await (const item of lab(tools)) yield item.kind === 'step' ? { ...item, connection: connection.id } : item
  }

function findLab(name: string, variant: number): Lab<ExperimentItem> {
  const lab = experiments.find(({ view }) => view.name === name)?.lab(variant)
  if (lab !== undefined) return lab
  throw new FailureError({ code: 'NOT_FOUND', message: `There is no experiment "${name}" with a variant ${variant}.` })
}
