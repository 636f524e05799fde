apiVersion: v2
name: pinfold
description: An IPFS pinning service, with one server or three members, Kubo storage hosts and a gateway
version: 1.0.0
appVersion: 1.0.0
