/** The entry point of a bundle in the agent image. It must export all that the store imports. */
export { WorkloadIdentityCredential } from '@azure/identity';
