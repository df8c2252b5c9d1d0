/** A placeholder image name, which the local kubelet maps to the bundled agent programs. */
export const AGENT_IMAGE = 'radondb/agent:local';
