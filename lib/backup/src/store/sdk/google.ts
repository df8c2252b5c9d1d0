/** The entry point of a bundle in the agent image. It must export all that the store imports. */
export { Storage } from '@google-cloud/storage';
export { Compute, JWT, OAuth2Client } from 'google-auth-library';
