// Handles the `labs.*` calls. A lab is an interactive lesson that runs real clients on the practice cluster, a temporary local cluster,
// and streams what happens. There is a consumer lab, a producer lab, and a list of scripted experiments, each with several variants.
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
  // The runner runs one lab at a time, and stops the cluster when nobody is watching it any more.
  const runner = createLabRoom(cluster)
  return {
    handlers: {
      'labs.cluster': (_input, { signal }) => {
        runner.keepAlive(signal)
        return cluster.view.read(signal)
      },
      ...consumerLabHandlers(runner),
      'labs.experiments': async () => experiments.map(({ view }) => view),
      'labs.runExperiment': ({ experiment, variant }, { signal }) =>
        runner.run(addConnectionToSteps(findLab(experiment, variant), connection), signal),
      ...producerLabHandlers(runner),
    },
    close: () => runner.close(),
  }
}

/** Adds the practice cluster's connection id to each step that the lab reports, so that the UI can open the step's records. */
const addConnectionToSteps = (lab: Lab<ExperimentItem>, connection: PracticeConnection): Lab<ExperimentItem> =>
  async function* (tools) {
    for await (const item of lab(tools)) yield item.kind === 'step' ? { ...item, connection: connection.id } : item
  }

function findLab(name: string, variant: number): Lab<ExperimentItem> {
  const lab = experiments.find(({ view }) => view.name === name)?.lab(variant)
  if (lab !== undefined) return lab
  throw new FailureError({ code: 'NOT_FOUND', message: `There is no experiment "${name}" with a variant ${variant}.` })
}
